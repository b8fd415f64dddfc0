using Dr.Findings;
using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Retention;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Timelines;

/// <summary>What must be kept of one application, and why. Pure.</summary>
internal sealed class TimelineRetention
{
    private readonly ApplicationTimeline _timeline;
    private readonly RetentionContext _context;
    private readonly List<EndedLife> _ended;

    public TimelineRetention(ApplicationTimeline timeline, RetentionContext context)
    {
        _timeline = timeline.Until(context.Now);
        _context = context;
        _ended = new ClaimLives(_timeline).Ended().FindAll(context.Keeps);
        Logs = [.. _timeline.Logs.Select(new LogRetention(_timeline, context).Keep)];
        var kept = KeptCaptures().ToHashSet();
        Expired = [.. _timeline.Captures.Except(kept).Select(capture => capture.Entry)];
        Logs = [.. Logs.Select(log => log.Including(kept.SelectMany(capture => capture.NeededLogs)))];
        var bases = kept.Where(IsOffered).SelectMany(BasesOf).ToList();
        Needs = new(
            [
                .. _timeline.Present?.HasApplication == true ? Newest().Concat(BestOfPeriods()) : [],
                .. _ended.SelectMany(LastStateOf),
                .. (_timeline.Present?.Snapshots ?? []).SelectMany(BeforeDecline),
                .. Databases(),
                .. BeforeLoss(),
                .. FailedVerification(),
                .. bases
                    .Select(start => new PointReference(start.Point.Id, "base of later backups of volumes"))
                    .Distinct(),
                .. Logs.Select(log => log.Base)
                    .OfType<PointBackup>()
                    .Select(point => new PointReference(point.Id, "base of the logs of databases")),
            ],
            // A backup before a change is taken for a rollback, which needs the objects of its moment too.
            [
                .. bases
                    .Where(start => IsForRollback(start.Capture))
                    .Select(start => (RestoreParts.Etcd, start.Point.Id)),
            ]
        );
    }

    /// <summary>Of the points, and of the changes of the control plane.</summary>
    public ApplicationNeeds Needs { get; }

    /// <summary>The captures that are no longer needed.</summary>
    public IReadOnlyList<CaptureEntry> Expired { get; }

    public IReadOnlyList<KeptLog> Logs { get; }

    private string Name => _timeline.Name;

    private static bool IsForRollback(CaptureBackup capture) =>
        capture is { Entry.Kind: CaptureKind.Manual, Content: not { PrecedesRollback: true } };

    private static (bool IsProven, bool IsClean) RankOf(PointBackup point) =>
        (point.IsProven, point.IsUsable && point.IsComplete && !point.Findings.Any(finding => finding.IsDegrading));

    private IEnumerable<PointReference> Newest()
    {
        var usable = _timeline.Points.Where(point => point is { IsUsable: true, Snapshots.Count: > 0 }).ToList();
        (PointBackup? Point, string What)[] newest =
        [
            (usable.Find(point => RankOf(point) is (true, true)), "proven backup without a warning"),
            (usable.Find(point => point is { IsProven: true, IsComplete: true }), "proven complete backup"),
            (usable.Find(point => point.IsProven), "proven backup"),
            (usable.Find(point => point.IsComplete), "complete backup"),
            (usable.FirstOrDefault(), "usable backup"),
        ];
        return newest
            .Where(kept => kept.Point is not null)
            .DistinctBy(kept => kept.Point)
            .Select(kept => Routine(kept.Point!, $"newest {kept.What} of {Name}"));
    }

    // The point that represents a period for the control plane may be a bad one for this application.
    private IEnumerable<PointReference> BestOfPeriods()
    {
        foreach (var period in _context.Periods)
        {
            var members = _timeline.Points.Where(point => period.Points.Contains(point.Id)).ToList();
            var chosen = members.Find(point => point.Id == period.Best);
            var best = members
                .Where(point => point is { IsUsable: true, Snapshots.Count: > 0 })
                .MaxBy(point => (RankOf(point), point.Id));
            if (best is not null && IsWorse(chosen, best))
            {
                yield return Routine(best, $"best backup of {Name} in its {period.Noun}");
            }
        }

        // If the source of volumes has failed in the chosen point, it is not in the timeline.
        static bool IsWorse(PointBackup? chosen, PointBackup best) =>
            chosen is null
            || (chosen.HasApplication && (!chosen.IsUsable || RankOf(chosen).CompareTo(RankOf(best)) < 0));
    }

    private static PointReference Routine(PointBackup point, string reason) =>
        new(point.Id, reason) { IsRoutine = true };

    private IEnumerable<PointReference> LastStateOf(EndedLife life)
    {
        var until = life.KeptUntil(_context.Policy.Deleted) is { } time ? $", until {time.UtcDateTime:yyyy-MM-dd}" : "";
        return new[] { life.Last as PointBackup, life.LastPoint, life.LastProven }
            .OfType<PointBackup>()
            .Distinct()
            .Select(point => new PointReference(point.Id, $"last state of {life.Snapshot.Name}{until}")
            {
                IsRoutine = life.Cluster is not null,
            });
    }

    // The last state of a life may have lost files already, and the warning names another point.
    private IEnumerable<PointReference> BeforeDecline(VolumeSnapshot snapshot)
    {
        if (snapshot.Life is { Point: { } point } life && (life.Loss is not null || _context.KeepsEndAt(life.Since)))
        {
            yield return new(point, $"has {snapshot.Name} before it lost data");
        }
        if (snapshot.Peak is { } peak)
        {
            yield return new(peak.Point, $"has {snapshot.Name} before it began to shrink") { IsRoutine = true };
        }
    }

    // A failure is reported for as long as its proof exists, and the next check may be many nights away.
    private IEnumerable<PointReference> Databases() =>
        from database in _context.Databases[Name]
        from kept in new[]
        {
            (Check: database.LastPassed, Result: "passed"),
            (Check: database.Failure, Result: "failed"),
        }
        where kept.Check is not null
        select new PointReference(kept.Check.Point, $"last in which {database.Name} {kept.Result} the check")
        {
            IsRoutine = database.Failure is null,
        };

    // The proofs of a copy come from its primary store, so only this record shows that its own data is damaged.
    private IEnumerable<PointReference> FailedVerification() =>
        _timeline
            .Points.Where(point => _timeline.Present?.HasApplication == true && point.HasFailedVerification)
            .Take(1)
            .Select(point => Routine(point, $"{Name} has failed its verification, until it passes again"));

    // Any backup from before the loss may be the last intact one. Later backups have noticed it, and a repair makes those whole.
    private IEnumerable<PointReference> BeforeLoss() =>
        _timeline
            .Points.Where(point => _timeline.HasUnattributedLoss && point.Damage is not null)
            .SkipWhile(MayHaveNoticedLoss)
            .Select(point => new PointReference(
                point.Id,
                $"may be the last intact backup of {Name} until its repository is repaired"
            ));

    // An interim point does not check the repositories.
    private static bool MayHaveNoticedLoss(PointBackup point) =>
        point.Point.IsInterim || point.Findings.Any(finding => finding.Code == Codes.Volumes.Damaged);

    private IEnumerable<CaptureBackup> KeptCaptures()
    {
        if (_timeline.Points is not [var newest, ..])
        {
            return _timeline.Captures;
        }
        var expired = CaptureRetention
            .Expired(
                [.. _timeline.Captures.Select(capture => capture.Entry)],
                _context.Policy,
                newest.Point.StartedAt,
                newest.Facts.Captures?.Ids.ContainsKey(Name) == true
            )
            .ToHashSet();
        var ofClusters = _context.Clusters.Select(cluster =>
            _timeline.Captures.FirstOrDefault(capture => !capture.HasFailed && capture.ClusterUid == cluster.Uid)
        );
        return _timeline
            .Captures.Where(capture => !expired.Contains(capture.Entry))
            .Concat(_ended.Select(life => life.Last).OfType<CaptureBackup>())
            .Concat(ofClusters.OfType<CaptureBackup>())
            .Concat(Logs.Select(log => log.FirstCapture).OfType<CaptureBackup>());
    }

    private bool IsOffered(CaptureBackup capture) =>
        capture.Entry is { IsScheduled: true } or { Kind: CaptureKind.Manual }
        || _ended.Exists(life => life.Last == capture);

    /// <summary>The newest point before each time that names a capture. An interim point counts only if no other does.</summary>
    private IEnumerable<(CaptureBackup Capture, PointBackup Point)> BasesOf(CaptureBackup capture) =>
        from time in new[] { capture.Time, capture.CompletedAt }
        from point in _timeline
            .Points.Where(point => point.CanBeBase && point.CompletedAt <= time)
            .OrderBy(point => point.Point.IsInterim)
            .Take(1)
        select (capture, point);
}
