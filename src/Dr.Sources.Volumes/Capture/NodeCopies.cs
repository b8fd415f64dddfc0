using System.Collections.Concurrent;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Sources;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Editing;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Copies volumes file by file. A node is prepared when it is first needed, so one that is down is not tried for each volume.</summary>
internal sealed class NodeCopies(
    VolumeOptions options,
    SourceContext context,
    VolumeSurvey survey,
    LocalRestic restic,
    ResticWriter writer,
    string space,
    CancellationToken cancellationToken
)
{
    private readonly ConcurrentDictionary<string, Lazy<Task<VolumeCopy>>> _nodes = new();

    private readonly ConcurrentBag<IHost> _hosts = [];

    // Before the search for servers, which takes a lost pod for a node without any.
    private readonly long _startedAt = options.Tools.Clock.GetTimestamp();

    public string Namespace => space;

    /// <summary>Null if all servers are to be copied. A point may be waiting for this backup.</summary>
    public LoggedCopies? LoggedCopies =>
        options.CopiedSince is { } since && !survey.Site.MayHaveDamagedLog(space)
            ? new(
                new[] { since, survey.Site.Facts.Captures?.Since ?? since }.Max(),
                restic.Files.Repository,
                new(
                    new(
                        context.RequiredStorage.Store,
                        context.RequiredStorage.Layout,
                        context.RequiredStorage.Trusted()
                    ),
                    options.Followers,
                    context.Clock
                ),
                context.Clock
            )
            : null;

    /// <summary>Whether a command was lost with the pod that gave access to one of the nodes.</summary>
    public bool HasLostPod => _hosts.Any(host => HostSet.HasLostPodSince(host, _startedAt));

    /// <summary>About the nodes that were prepared.</summary>
    public ConcurrentQueue<Finding> Findings { get; } = [];

    public static string StepOf(string space) => $"volumes/{space}";

    /// <exception cref="DrException">The node is unknown, cannot be reached, or cannot run restic and dr-node.</exception>
    public Task<VolumeCopy> OnAsync(string? node) =>
        _nodes.GetOrAdd(node ?? "", _ => new(() => PrepareAsync(node))).Value;

    /// <exception cref="DrException">The store failed. Other failures are results.</exception>
    public async Task<CopyResult> CopyAsync(WantedVolume wanted)
    {
        try
        {
            return wanted.Volume.Path is null
                ? await new MountedCopy(options, context, survey, OnAsync).RunAsync(wanted, cancellationToken)
                : await (await OnAsync(wanted.Node)).RunAsync(wanted, null, cancellationToken);
        }
        catch (DrException exception) when (GroupCopy.IsExpected(exception))
        {
            return new CopyResult(wanted, null, exception)
            {
                IsAbsent = wanted.Node is not null && !survey.Cluster.Nodes.ContainsKey(wanted.Node),
            };
        }
    }

    /// <summary>
    /// Uploads what the copies of running servers leave out, such as recycled WAL, so that the copy of a stopped server need not.
    /// Nothing names these snapshots, and a failure costs only time.
    /// </summary>
    public async Task PreloadAsync(IEnumerable<CopyResult> results)
    {
        foreach (var result in results.Where(result => result is { Fresh: not null, Wanted.Excluded: [_, ..] }))
        {
            await CopyAsync(result.Wanted with { Excluded = [], FirstPass = result.Fresh, IsPreload = true });
        }
    }

    /// <param name="isLast">The result will have what restic has left out for a server.</param>
    public async Task<SnapshotEditor> EditAsync(CopyResult result, bool isLast = false)
    {
        var documents = new ResticDocuments(await restic.ReaderAsync(cancellationToken), writer);
        var tag = isLast || result.Wanted.Excluded is [] ? result.Name : StoredPart.Tag;
        return new SnapshotEditor(documents, result.Fresh!, tag, context.Clock);
    }

    /// <summary>The pods that use these claims now. Their containers may have restarted since the backup began.</summary>
    public async Task<List<ClusterPod>> ReadPodsAsync(IEnumerable<string> claims)
    {
        using var api = await options.ConnectAsync(context, cancellationToken);
        var pods = new List<ClusterPod>();
        foreach (var claim in claims)
        {
            pods.AddRange(await ClusterStorage.ReadUsersAsync(api, claim, null, cancellationToken));
        }

        return pods;
    }

    private async Task<VolumeCopy> PrepareAsync(string? name)
    {
        _hosts.Add(await survey.Site.ConnectAsync(name, cancellationToken));
        var program = await survey.Site.InstallNodeProgramAsync(name, cancellationToken);
        foreach (var finding in await PodFreeze.FindAbandonedAsync(program, space, cancellationToken))
        {
            Findings.Enqueue(finding);
        }

        await survey.Site.InstallResticAsync(program.Host, cancellationToken);
        var node = new NodeRestic(program.Host, options.Directory, restic, context.Random);
        var backup = new NodeBackup(node, program, writer, options.Tools, options.CopyTimeout, context.Progress);
        return new VolumeCopy(new SessionHost(backup, StepOf(space), context.Clock), options.Engines, survey.Cluster);
    }
}
