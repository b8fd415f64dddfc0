using Dr.Modules.Restores;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;

namespace Dr.Sources.Volumes.Timelines;

/// <summary>Reads the backups that a chain continues, for a restore or a proof that cannot start from its own.</summary>
internal static class EarlierBackups
{
    /// <param name="allCaptures">If false, the only capture is the first of the chain.</param>
    /// <returns>Newest first, each with the snapshots of its application.</returns>
    public static async Task<List<(LogBase Start, IReadOnlyList<VolumeSnapshot> Snapshots)>> ReadAsync(
        RestoreSource.FromPoint source,
        StoredChain chain,
        bool allCaptures,
        CancellationToken cancellationToken
    )
    {
        var reader = new TimelineReader(source.Reader.Store, source.Reader.Layout, source.Catalog!.Trusted)
        {
            Application = LogFacts.ApplicationOf(chain.Segments.Source),
        };
        var timelines = await reader.ReadAsync(
            await source.Catalog.ListAsync(cancellationToken),
            timeline => timeline.Captures.Where(IsWanted),
            cancellationToken
        );
        var passwordId = VolumesFacts.Of(source.Point.Manifest).PasswordId;
        return
        [
            .. from start in new LogWindows(timelines[0]).BasesOf(chain)
            let snapshots = start.SnapshotsFor(passwordId)
            where snapshots is not null
            select (start, snapshots),
        ];

        bool IsWanted(CaptureBackup capture) =>
            allCaptures ? capture.CompletedAt >= chain.Facts.Since : capture.CompletedAt == chain.Last.CoveredFrom;
    }
}
