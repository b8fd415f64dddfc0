using Dr.Infrastructure.FileSystem;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Segments;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Snapshots;

namespace Dr.Sources.Etcd.Changes;

/// <summary>Continuous protection of etcd: a watch of the whole keyspace, replayed into the snapshot file.</summary>
internal sealed class EtcdChangeLog : IChangeLog
{
    public ArtifactName Output => SnapshotArtifact.TheName;

    public LogPosition? PositionOf(Manifest manifest) =>
        manifest.Sources[RestoreParts.Etcd] is { } facts
        && (string?)facts["clusterId"] is { } cluster
        && (long?)facts["revision"] is { } revision
            ? new LogPosition(
                cluster,
                revision,
                HistoryCheck.MarkOfPoint(facts["raftTerm"]?.ToJsonString() ?? "0", HashOf(manifest))
            )
            : null;

    public IChangeFeed CreateFeed(IConfiguredSource source, SourceContext context) =>
        new EtcdFeed((EtcdOptions)source, context.Clock);

    public DateTimeOffset CompleteUntil(ChangeReplay replay) => replay.DisconnectedSince ?? replay.Reached;

    public Decision Describe(ChangeReplay replay) =>
        new Decision(
            "moment of etcd",
            $"revision {replay.End}, as of {RestoreMoment.Text(replay.DisconnectedSince ?? replay.Reached)}",
            (
                replay.DisconnectedSince is null
                    ? "etcd's events carry no time, so a change has the time at which Dr received it"
                    : $"Dr was not connected from then until after {RestoreMoment.Text(replay.Reached)}, so later changes have no usable time: --at-revision selects among them"
            ) + "; users, roles and v2 keys are those of the point"
        ).AsDetail(replay.DisconnectedSince is null);

    public Task WriteAsync(
        RestoreSource.FromPoint source,
        Stream output,
        string scratch,
        CancellationToken cancellationToken
    ) => SnapshotReplay.WriteAsync(source, output, scratch, cancellationToken);

    public async Task<IReadOnlyList<string>?> CompareAsync(
        ReplayProofContext context,
        CancellationToken cancellationToken
    )
    {
        using var file = AnonymousFile.Create(context.Scratch, "replayed");
        var noted = await SnapshotReplay.WriteAsync(context.Earlier, file.Content, context.Scratch, cancellationToken);
        var compared = (
            from live in new[] { noted, HashOf(context.Later.Point.Manifest) }.OfType<KeyspaceHash>()
            let own = TryHash(file.Path, live, cancellationToken)
            where own is not null
            select (Live: live, Own: own)
        ).ToList();
        return compared.Count == 0
            ? null
            :
            [
                .. from pair in compared
                where pair.Own != pair.Live.Hash
                select $"the replayed keyspace has the hash {pair.Own} at revision {pair.Live.Revision}, and the cluster had {pair.Live.Hash}",
            ];
    }

    private static KeyspaceHash? HashOf(Manifest manifest) =>
        manifest.Sources[RestoreParts.Etcd] is { } facts
        && (uint?)facts["hash"] is { } hash
        && (long?)facts["hashRevision"] is { } revision
            ? new KeyspaceHash(hash, revision, (long?)facts["compactRevision"] ?? Compaction.Never)
            : null;

    // At exactly the compacted revision, some servers return an older result that no file can reproduce.
    private static uint? TryHash(string path, KeyspaceHash live, CancellationToken cancellationToken)
    {
        try
        {
            return live.Revision > live.CompactRevision
                ? SnapshotHash.OfSource(path, live.Revision, live.CompactRevision, cancellationToken).Hash
                : null;
        }
        catch (ArgumentOutOfRangeException)
        {
            return null;
        }
    }
}
