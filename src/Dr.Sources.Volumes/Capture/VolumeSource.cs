using System.Collections.Concurrent;
using Dr.Capture;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Modules.Sources;
using Dr.Runs;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Copies a cluster's volumes into its restic repository. A volume that fails never costs another.</summary>
internal sealed class VolumeSource(VolumeOptions options, SourceContext context) : ISource
{
    // Each node uploads up to five packs at a time, and an S3 store buffers their parts.
    private const int NodesAtOnce = 4;

    private readonly SourceStorage _storage =
        context.Storage ?? throw new InvalidOperationException("a capture needs the store");

    public string Name => options.Name;

    public async Task<ICapture> BeginAsync(CancellationToken cancellationToken)
    {
        var survey = await context.Progress.StepAsync(
            "volumes/find",
            "find the volumes and their nodes",
            () => VolumeSurvey.ReadAsync(options, context, cancellationToken),
            found => $"{found.Wanted.Count} of {HumanText.Count(found.Cluster.Volumes.Count, "volume")} to copy"
        );
        if (survey.Wanted.Count == 0)
        {
            return new VolumesCapture(context.Cluster, survey, [], null);
        }

        var files = await new ResticFiles(_storage.Store, _storage.Layout).InUseAsync(cancellationToken);
        var restic = new LocalRestic(
            options.Tools,
            (await options.Tools.RequireAsync(cancellationToken)).Program,
            files,
            ResticPassword.Derive(_storage)
        );
        survey.Findings.AddRange(
            await new UnfinishedPutsSweep(_storage.Store, _storage.Layout.SharedPrefix(Name)).RunAsync(
                cancellationToken
            )
        );
        var stored = await files.ListAsync(null, cancellationToken);
        var health = new ResticHealth(restic, _storage);
        var loss = health.FindLostSnapshots(stored, survey.Earlier, context.Accepted.Contains(Name));
        DateTimeOffset? replacedAt =
            loss is not null && !stored.ContainsKey(ResticFile.Configuration) ? context.Clock.GetUtcNow() : null;
        await new ResticSetup(options.Tools, _storage, restic).RunAsync(stored.Keys, survey.Earlier, cancellationToken);
        var writer = new ResticWriter(_storage.Store, files, _storage.BandwidthLimiter);
        var results = await CopyAsync(
            new NodeCopies(options, context, survey, restic, writer, cancellationToken),
            new ServerFinder(options, survey),
            [.. await health.WithStoredSnapshotsAsync(survey.Wanted, stored, cancellationToken)],
            cancellationToken
        );
        await RefuseRemovedAsync(files, stored.Concat(writer.Written), results, cancellationToken);
        var captured = results.OrderBy(result => result.Wanted.Volume.Name, StringComparer.Ordinal).ToList();
        var hasSnapshots = captured.Exists(result => result.Snapshot is not null);
        if (
            !hasSnapshots
            && captured.Find(result => !result.IsUnused && !result.IsRemoved) is { } failed
            && captured.TrueForAll(result => result.AfterFailure is null)
        )
        {
            throw new SourceUnavailableException(
                $"no volume could be copied; {failed.Wanted.Volume.Name}: {failed.Problem!.Message}",
                failed.Problem.Hint
            );
        }
        survey.Findings.AddRange(
            new[] { loss, hasSnapshots ? await health.CheckAsync(cancellationToken) : null }.OfType<Finding>()
        );
        return new VolumesCapture(context.Cluster, survey, captured, hasSnapshots ? restic.Password : null)
        {
            ReplacedAt = replacedAt,
        };
    }

    // New snapshots share packs with old ones. A prune that ran meanwhile, after this run lost its lease, may have removed them.
    private static async Task RefuseRemovedAsync(
        ResticFiles files,
        IEnumerable<KeyValuePair<ResticFile, long>> expected,
        IEnumerable<CopyResult> results,
        CancellationToken cancellationToken
    )
    {
        var now = await files.ListAsync(null, cancellationToken);
        var lost = expected
            .Where(file => now.GetValueOrDefault(file.Key, -1) != file.Value)
            .Select(file => file.Key)
            .Concat(
                results
                    .Select(result => result.Snapshot)
                    .OfType<VolumeSnapshot>()
                    .Select(snapshot => new ResticFile(ResticFile.Snapshots, snapshot.Snapshot))
                    .Except(now.Keys)
            )
            .ToList();
        if (lost.Count > 0)
        {
            throw new SourceUnavailableException(
                $"{lost[0]} disappeared from {files.Description} during the backup",
                "find out what deletes objects there: a prune, a bucket lifecycle rule or a user; then run the backup again"
            );
        }
    }

    private async Task<List<CopyResult>> CopyAsync(
        NodeCopies nodes,
        ServerFinder finder,
        IReadOnlyList<WantedVolume> volumes,
        CancellationToken cancellationToken
    )
    {
        var servers = await finder.FindAsync(volumes, cancellationToken);
        var served = servers.Select(server => server.Data.Volume.Name).ToHashSet();
        var results = new ConcurrentBag<CopyResult>();
        await Parallel.ForEachAsync(
            finder.Group(volumes, servers).GroupBy(group => group[0].Node),
            new ParallelOptions { MaxDegreeOfParallelism = NodesAtOnce, CancellationToken = cancellationToken },
            async (groups, stop) =>
            {
                foreach (var group in groups)
                {
                    group.ForEach(wanted => context.Progress.Report(Started(wanted)));
                    var hasServers = group.Exists(wanted => served.Contains(wanted.Volume.Name));
                    foreach (var result in await new GroupCopy(nodes, finder, group).RunAsync(hasServers, stop))
                    {
                        results.Add(result);
                        context.Progress.Report(Ended(result));
                    }
                }
            }
        );
        return [.. results];
    }

    private static RunEvent Started(WantedVolume wanted) =>
        new(
            $"volumes/{wanted.Volume.Name}",
            RunEventKind.Started,
            $"copy {wanted.Volume.Name} from {wanted.Node ?? "its node"}"
        );

    private static RunEvent Ended(CopyResult result)
    {
        var (kind, text) = result switch
        {
            { IsUnused: true } => (RunEventKind.Ended, "not used yet"),
            { IsCurrent: true } => (RunEventKind.Ended, "not used since its last snapshot"),
            { IsRemoved: true } => (RunEventKind.Ended, "released"),
            { Problem: null, Fresh: { } fresh } => (
                RunEventKind.Ended,
                $"{HumanText.Count(fresh.Files, "file")}, {HumanText.Size(fresh.Bytes)}, {HumanText.Size(fresh.AddedBytes)} added; {fresh.DescribeConsistency()}"
            ),
            _ => (RunEventKind.Failed, result.Problem!.Message.Replace("\n", ": ", StringComparison.Ordinal)),
        };
        return new RunEvent($"volumes/{result.Name}", kind, text);
    }
}
