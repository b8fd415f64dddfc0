using System.Collections.Concurrent;
using Dr.Errors;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Segments;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Following;

/// <summary>Finds the primaries on one node, and offers each to the follower of its database. It remembers the logins.</summary>
internal sealed class NodeSearch(
    string node,
    VolumeOptions options,
    Func<StreamEnd, LogFollower> followerOf,
    TimeProvider clock
)
{
    private static readonly TimeSpan s_longestPause = TimeSpan.FromMinutes(15);

    private readonly ConcurrentDictionary<ProcessKey, KnownServer> _known = new();
    private NodeProgram? _program;

    public Task Running { get; private set; } = Task.CompletedTask;

    /// <summary>The servers that cannot be followed.</summary>
    public IEnumerable<StreamEnd> Refused => _known.Values.Select(known => known.Refusal).OfType<StreamEnd>();

    public static string NameOf(DatabaseServer server) => $"{server.Data.Volume.Name}:/{server.Data.Path}";

    /// <summary>Does nothing while the last search runs.</summary>
    /// <param name="spaces">Those whose replicas are asked for their role; null for all.</param>
    public void Start(
        VolumeSite site,
        List<ClusterVolume> volumes,
        List<string>? spaces,
        CancellationToken cancellationToken
    )
    {
        Running = Running.IsCompleted ? Task.Run(RunAsync, cancellationToken) : Running;

        async Task RunAsync()
        {
            try
            {
                await ListAsync(site, volumes, cancellationToken);
            }
            catch (DrException)
            {
                // Its databases show their lag, and their backups report the cause.
                _program = null;
                return;
            }

            foreach (
                var (key, known) in _known.Where(pair =>
                    spaces?.Contains(pair.Value.Server.Data.Volume.Namespace) != false
                )
            )
            {
                _known[key] = IsDue(known) ? await OfferAsync(known, cancellationToken) : known;
            }
        }
    }

    // Each failed login is a line in the server's log.
    private bool IsDue(KnownServer known) =>
        known.Refusal is { } refusal
            ? clock.GetUtcNow() - known.TriedAt >= new[] { (known.TriedAt - refusal.Until) / 5, s_longestPause }.Min()
            : known.Follower?.ServerKey != known.Server.Key;

    private async Task ListAsync(VolumeSite site, List<ClusterVolume> volumes, CancellationToken cancellationToken)
    {
        var running = new List<ProcessKey>();
        _program ??= await site.InstallNodeProgramAsync(node, cancellationToken);
        var engines = new EngineCatalog([.. options.Engines.All.Where(engine => engine.Log is not null)]);
        var survey = new ServerSurvey(_program, engines, site.Cluster, options.KubeletDirectory) { Wants = IsNew };
        foreach (var server in await survey.RunAsync(volumes, cancellationToken))
        {
            // A restore recovers staged files with a server of its own.
            if (!server.Data.Path.Contains(FileScan.StagePrefix, StringComparison.Ordinal))
            {
                _known[server.Process.Key] = _known.GetValueOrDefault(server.Process.Key, new(server)) with
                {
                    Server = server,
                };
            }
        }

        foreach (var ended in _known.Keys.Except(running))
        {
            _known.TryRemove(ended, out _);
        }

        bool IsNew(NodeProcess process)
        {
            running.Add(process.Key);
            return !_known.TryGetValue(process.Key, out var known) || (known.Refusal is not null && IsDue(known));
        }
    }

    private async Task<KnownServer> OfferAsync(KnownServer known, CancellationToken cancellationToken)
    {
        var now = clock.GetUtcNow();
        var end = new StreamEnd(NameOf(known.Server), known.Refusal?.Until ?? now);
        try
        {
            var server = await known.Server.Engine.Log!.IdentifyAsync(known.Server, cancellationToken);
            if (server.Member!.Role == MemberRole.Replica)
            {
                return new(server);
            }

            var follower = followerOf(
                end with
                {
                    Stream = LogFacts.StreamOf(server.Data.Volume.Name, server.Data.Path, server.Member),
                }
            );
            return follower.TryOffer(server)
                ? new(server) { Follower = follower }
                : Refuse($"{follower.Claim} is a primary of the same database, and Dr follows only that");
        }
        catch (DrException exception)
        {
            return Refuse(LogFollower.ProblemOf(exception));
        }

        KnownServer Refuse(string why) => known with { Refusal = end with { Problem = why }, TriedAt = now };
    }

    private sealed record KnownServer(DatabaseServer Server)
    {
        public LogFollower? Follower { get; init; }

        public StreamEnd? Refusal { get; init; }

        public DateTimeOffset TriedAt { get; init; }
    }
}
