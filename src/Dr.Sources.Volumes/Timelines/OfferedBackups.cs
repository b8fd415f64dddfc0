using Dr.Findings;
using Dr.Modules.Topology;
using Dr.Proofs;
using Dr.Protection;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Timelines;

/// <summary>The backups from which an application can be restored, each with what is wrong with it. Pure.</summary>
/// <param name="hasObjects">Whether the objects of a capture's moment are stored.</param>
internal sealed class OfferedBackups(ApplicationTimeline timeline, Func<CaptureBackup, bool> hasObjects)
{
    /// <summary>Whether the store has a part of a log that a capture needs.</summary>
    public Func<LogSegments, bool> HasLog { get; init; } = _ => true;

    /// <summary>The captures that are offered by themselves, and must therefore be read.</summary>
    public static IEnumerable<CaptureBackup> CapturesIn(ApplicationTimeline timeline)
    {
        var inPoints = timeline
            .Points.Select(point => point.Facts.Captures?.Ids.GetValueOrDefault(timeline.Name))
            .ToHashSet();
        // A restore at a time starts from a point before it.
        var first = timeline.Points.LastOrDefault(point => point.CanBeBase)?.CompletedAt;
        return timeline.Captures.Where(capture =>
            !capture.HasFailed
            && capture.Since > first
            && (capture.Entry.Kind != CaptureKind.Point || !inPoints.Contains(capture.Entry.Id))
        );
    }

    /// <returns>Newest first.</returns>
    public List<ApplicationBackup> List()
    {
        var points = timeline.Points.Where(point => point.Snapshots.Count > 0);
        // After the deletion of its claims, a capture has at most their released volumes.
        var captures = CapturesIn(timeline).Where(capture => !capture.IsUsable || capture.HasApplication);
        return [.. points.Concat<Backup>(captures).Select(Describe).OrderByDescending(backup => backup.Time)];
    }

    public ApplicationBackup Describe(Backup backup) =>
        backup is PointBackup point ? DescribePoint(point) : DescribeCapture((CaptureBackup)backup);

    private static long BytesOf(Backup backup) => backup.Snapshots.Sum(snapshot => snapshot.Bytes);

    private static PointState StateOf(PointBackup point) =>
        point switch
        {
            { IsUsable: false } => PointState.Suspect,
            { IsProven: false, Entry.ControlPlane: PointState.Proven } => PointState.Verified,
            _ => point.Entry.ControlPlane,
        };

    private ApplicationBackup DescribePoint(PointBackup point)
    {
        var problem = point switch
        {
            { CanBeBase: false } => "the point did not pass its last check",
            { Damage: not null } => "its files are damaged or missing in the store",
            { DamagedDatabase: { } database } => $"{database} is damaged",
            _ => ProblemIn(point),
        };
        return new(point.Moment, point.Id, StateOf(point).Word(), BytesOf(point), problem);
    }

    private ApplicationBackup DescribeCapture(CaptureBackup capture)
    {
        var start = timeline.PointAt(capture.Time);
        var problem = (capture.Content, start) switch
        {
            (null, _) => "it is damaged, archived or not trusted",
            (_, null) => "no point precedes it",
            (_, { CanBeBase: false }) => "the point before it did not pass its last check",
            _ when timeline.MayBeDamaged(capture) => "its files may be damaged or missing in the store",
            _ when !capture.NeededLogs.All(HasLog) => "the log of its database is missing in the store",
            _ when !capture.IsOfSameCluster(start) => "the point before it is of another cluster",
            ({ PrecedesRollback: true }, _) =>
                "the state before a rollback or a restore; use the command in its report",
            _ => ProblemIn(capture),
        };
        var kind = capture.Entry.Kind == CaptureKind.Manual ? "manual" : "scheduled";
        var backup = new ApplicationBackup(capture.Time, null, kind, BytesOf(capture), problem)
        {
            PrecedesRollback = capture.Content is { PrecedesRollback: true },
        };
        return problem is null && start!.Point.Sources.Contains(RestoreParts.Objects) && !hasObjects(capture)
            ? backup with
            {
                Problem =
                    "files only: the objects of that moment are not stored, so use `restore` instead of `rollback`",
                HasOnlyFiles = true,
            }
            : backup;
    }

    private string? ProblemIn(Backup backup)
    {
        if (timeline.Replaced.Any(cluster => cluster.Uid == backup.ClusterUid))
        {
            return "it is of a replaced cluster, so use `restore --data-only` instead of `rollback`";
        }

        if (
            backup.Findings.FirstOrDefault(finding =>
                finding is { IsDegrading: true, Code: not Codes.Volumes.Shrunk }
            ) is
            { } finding
        )
        {
            return $"{finding.Code}: {finding.Subject}";
        }
        return backup.Snapshots.Any(snapshot => snapshot.IsPending) ? "its backup had not ended" : null;
    }
}
