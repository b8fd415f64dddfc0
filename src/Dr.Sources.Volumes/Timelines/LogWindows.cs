using Dr.Findings;
using Dr.Segments;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;

namespace Dr.Sources.Volumes.Timelines;

/// <summary>Which backups the logs of an application's databases continue, and so which moments they reach. Pure.</summary>
internal sealed class LogWindows(ApplicationTimeline timeline)
{
    /// <summary>The capture with which a chain begins; null if it has expired.</summary>
    public CaptureBackup? FirstCaptureOf(StoredChain chain) =>
        timeline.Captures.FirstOrDefault(capture => capture.CompletedAt == chain.Last.CoveredFrom);

    /// <summary>The usable backups that a chain continues, newest first.</summary>
    public IEnumerable<LogBase> BasesOf(StoredChain chain) =>
        from backup in timeline.Backups
        where backup.IsUsable && backup.CompletedAt >= chain.Facts.Since
        where backup is not CaptureBackup capture || !(capture.HasFailed || timeline.MayBeDamaged(capture))
        let server = chain.BaseIn(backup.Snapshots)
        where server is not null
        select new LogBase(backup, server);

    /// <summary>The time in which a run of segments restores its database to any moment; null if it continues no backup.</summary>
    /// <param name="end">Of its log in the newest index; null if that does not name it.</param>
    public CoveredWindow? WindowOf(SegmentRun run, StreamEnd? end)
    {
        if (ChainOf(run, end) is not { } chain)
        {
            return null;
        }
        var oldestBase = BasesOf(chain).LastOrDefault(start => start.IsWithin(run.First!));
        // A restore takes its keys and objects from a point before its moment.
        var oldestPoint = timeline.Points.LastOrDefault(point => point.CanBeBase);
        if (oldestBase is null || oldestPoint is null)
        {
            return null;
        }
        var from = new[] { oldestBase.Backup.CompletedAt, oldestPoint.CompletedAt }.Max();
        var gap = run.Obstacle?.Reason ?? chain.Last.Gap;
        return from <= chain.Until ? new(chain.Last.Subject!, chain.Last.Chain, from, chain.Until, gap) : null;
    }

    /// <returns>Null if the run has no readable segment, or its chain has not got a backup.</returns>
    public static StoredChain? ChainOf(SegmentRun run, StreamEnd? end) =>
        run.Last is { CoveredFrom: not null } last ? new(run.Chain, last, end?.Chain == last.Chain ? end : null) : null;

    /// <summary>From when a restore of the newest state reads that log.</summary>
    public DateTimeOffset NeededSince(StreamEnd end) =>
        MembersOf(end).Select(server => server.Snapshot.CapturedAt).DefaultIfEmpty(end.Chain!.Value.Time).Min();

    /// <summary>How much of the log that restore replays.</summary>
    /// <param name="runs">Of its newest chain, since <see cref="NeededSince"/>.</param>
    public long BytesToReplay(StreamEnd end, IReadOnlyList<SegmentRun> runs)
    {
        if (runs is not [.., { First: { } first, Last: { } last }])
        {
            return 0;
        }
        // After a gap or a restore, the chain continues a later backup than that of the point.
        var start = MembersOf(end)
            .Select(server => server.Member.LogEnd ?? 0)
            .Where(offset => offset <= last.To.Offset)
            .Append(first.From.Offset)
            .Max();
        return Math.Max(0, last.To.Offset - start);
    }

    /// <summary>Why the log does not lead from the newest backup to its end; null if it does.</summary>
    /// <inheritdoc cref="BytesToReplay" path="/param"/>
    public string? FindObstacle(StreamEnd end, IReadOnlyList<SegmentRun> runs)
    {
        if (runs is not [.., { First: { } first, Last: { } last, Obstacle: null }] || last.Number < end.Number)
        {
            return runs.LastOrDefault()?.Obstacle?.Reason ?? $"segment {end.Number} of chain {end.Chain} is missing";
        }
        if (first.Number > 1 && first.Since > NeededSince(end))
        {
            return $"segment {first.Number - 1} of chain {end.Chain} is missing or cannot be read";
        }
        var ofProof = timeline.Points.FirstOrDefault()?.LastProof?.Findings ?? [];
        return ofProof
            .FirstOrDefault(finding => finding.Code == Codes.Continuous.Damaged && finding.Subject == end.Subject)
            ?.Message;
    }

    private IEnumerable<StoredServer> MembersOf(StreamEnd end) =>
        StoredServer
            .In(timeline.Points.FirstOrDefault(point => point.HasVolumes)?.Snapshots ?? [])
            .Where(server => server.Stream == end.Stream);
}

/// <summary>A backup from which a chain can be replayed.</summary>
/// <param name="Server">The database in it.</param>
internal sealed record LogBase(Backup Backup, StoredServer Server)
{
    /// <summary>Whether the log still has the backup's position, if it begins with that segment.</summary>
    public bool IsWithin(SegmentHeader first) => Server.LogEnd!.Offset >= first.From.Offset;

    /// <summary>Its snapshots for a reader that has the password of a point; null if that may not open them.</summary>
    public IReadOnlyList<VolumeSnapshot>? SnapshotsFor(string? passwordId) =>
        Backup switch
        {
            PointBackup point => point.Facts.PasswordId == passwordId && !point.Point.IsInterim
                ? point.Snapshots
                : null,
            CaptureBackup { Content: { } capture } when capture.PasswordId != passwordId =>
            [
                .. Backup.Snapshots.Select(snapshot => snapshot with { SealedPassword = capture.SealedPassword }),
            ],
            _ => Backup.Snapshots,
        };
}
