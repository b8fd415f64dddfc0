using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Protection;
using Dr.Segments;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Proving;
using Dr.Sources.Volumes.Timelines;

namespace Dr.Sources.Volumes.Browsing;

/// <summary>What the status shows of one timeline. Pure.</summary>
/// <param name="timeline">Without future points. Its capture after the points has been read.</param>
internal sealed class ApplicationRow(ApplicationTimeline timeline, OverviewQuery query, EngineCatalog engines)
{
    private readonly List<PointBackup> _points = [.. timeline.Points.Where(point => point.HasVolumes)];
    private readonly ClaimLives _lives = new(timeline);

    /// <returns>Null if the application has no claim to protect now.</returns>
    public StoredApplication? Describe()
    {
        if (timeline.Name == VolumeSnapshot.Unbound || timeline.Points is not [{ HasVolumes: true } newest, ..])
        {
            return null;
        }
        var present = WithCapture(Compose(newest, newest.Findings, newest), newest);
        if (present.Claims.All(claim => claim.IsLeftOut) && !(present.IsAfterPoint && present.Findings.Count > 0))
        {
            return null;
        }
        // A restore that must go back to an earlier point does not use the later captures.
        var usable = _points.Find(point => point.IsUsable && query.CanOpen(point.Entry));
        var reached = usable == newest && newest.Entry.Archived is null ? present : FromEarlier(usable, present);
        var claims = reached.Claims.Where(claim => claim.Moment is not null).Select(claim => claim.Name).ToList();
        var proven = _points.Find(point => point.IsProven);
        var isProven =
            claims.Count > 0
            && proven?.Snapshots.Select(snapshot => snapshot.Name).ToHashSet().IsSupersetOf(claims) == true
            && proven.IsOfSameCluster(newest)
            && _lives.AreContinuous(proven.Snapshots, timeline.Present!.Snapshots);
        return reached with
        {
            Findings = [.. reached.Findings, .. timeline.Replaced.Select(FindNotRestored).OfType<Finding>()],
            ProvenAt = isProven ? proven!.ProvenAt : null,
            CompleteAsOf = AsOf(backup => backup.IsUsable),
            ProvenAsOf = AsOf(backup => backup is PointBackup { IsProven: true }),
            Interval = FindInterval(),
        };
    }

    /// <summary>The last state of each claim that is gone, while it is kept.</summary>
    public IEnumerable<KeptState> ListKept(RetentionContext retention)
    {
        var offered = new OfferedBackups(timeline, _ => true);
        return from life in _lives.Ended()
            where retention.Keeps(life)
            let backup = offered.Describe(life.Last) with
            {
                Bytes = life.Snapshot.Bytes,
            }
            select new KeptState(life.Snapshot.Name, Explain(life), backup, life.KeptUntil(retention.Policy.Deleted))
            {
                IsOfReplacedCluster = life.Cluster is not null,
                Exists = life.HasSameVolume || IsRecreated(life) || IsExcluded(life),
            };
    }

    /// <returns>Null unless all its claims are deleted, and their last state is kept.</returns>
    public DeletedApplication? FindDeleted(RetentionContext retention)
    {
        if (timeline.Name == VolumeSnapshot.Unbound || HasClaimNow())
        {
            return null;
        }
        if (timeline.Present is { Snapshots.Count: > 0 } present)
        {
            return query.ExistingClaims is null
                ? null
                : new(timeline.Name, LastGood(present), present.CompletedAt.AddDays(retention.Policy.Deleted));
        }
        var gone = ListKept(retention).Where(state => state is { Exists: false, IsOfReplacedCluster: false }).ToList();
        if (gone.MaxBy(state => state.Backup.Time) is not { } newest || Describe() is not null)
        {
            return null;
        }
        var bytes = gone.Where(state => state.Backup.Time == newest.Backup.Time).Sum(state => state.Backup.Bytes);
        return new(timeline.Name, newest.Backup with { Bytes = bytes }, newest.Until!.Value);
    }

    /// <summary>What stays for as long as the user leaves it in the cluster.</summary>
    public IEnumerable<ExtraData> ListExtra()
    {
        foreach (var snapshot in timeline.Present?.Snapshots ?? [])
        {
            if (snapshot.IsUnbound())
            {
                yield return new(
                    snapshot.Name,
                    snapshot.Bytes,
                    $"has no claim, and is backed up until you delete the PersistentVolume {snapshot.Volume}"
                );
            }
            foreach (var old in snapshot.OldData ?? [])
            {
                var place = snapshot.MountedType is null
                    ? $"{snapshot.Node}:{snapshot.SnapshotPath}"
                    : $"{snapshot.Name}:";
                yield return new(
                    place + old.Suffix,
                    old.Bytes,
                    old.Suffix.Contains(FileScan.StagePrefix, StringComparison.Ordinal)
                        ? $"files of {snapshot.Name} that an unfinished run has staged; resume that run, or delete them"
                        : $"files of {snapshot.Name} that a restore has replaced; delete them if it works"
                );
            }
        }
    }

    private bool HasClaimNow() =>
        query.ExistingClaims?.Any(claim => claim.StartsWith($"{timeline.Name}/", StringComparison.Ordinal)) == true;

    // A backup that ran during the deletion may have failed.
    private ApplicationBackup LastGood(Backup present)
    {
        var offered = new OfferedBackups(timeline, _ => true);
        var backups = timeline.Backups.Where(backup => backup.Snapshots.Count > 0).Select(offered.Describe);
        return backups.FirstOrDefault(backup => backup.Problem is null) ?? offered.Describe(present);
    }

    private BackupInterval? FindInterval() =>
        query.IsPaced && timeline.Captures is [{ Content.Pace: { Hours: > 1 } pace }, ..]
            ? new(pace.Hours, pace.DescribeCost())
            : null;

    private string Explain(EndedLife life) =>
        life switch
        {
            { Cluster: not null } => "its cluster was replaced",
            { HasSameVolume: true } => "its state before it lost data",
            { IsRecreated: false } when IsExcluded(life) => "no longer backed up",
            _ when IsRecreated(life) => "its state on an earlier volume",
            _ => "deleted",
        };

    private bool IsRecreated(EndedLife life) =>
        life.IsRecreated || query.ExistingClaims?.Contains(life.Snapshot.Name) == true;

    private bool IsExcluded(EndedLife life) =>
        !timeline.Points[0].HasVolumes || timeline.Points[0].LeftOut.Any(left => left.What == life.Snapshot.Name);

    /// <summary>The moment of the newest complete backup of a kind, or else when the application appeared.</summary>
    private DateTimeOffset AsOf(Func<Backup, bool> counts)
    {
        List<Backup> backups =
        [
            .. timeline.CaptureAfterPoints is { IsUsable: true } capture ? [capture] : Array.Empty<Backup>(),
            .. _points.TakeWhile(point => point.HasApplication),
        ];
        return backups.Find(backup => backup.IsComplete && counts(backup))?.Moment
            ?? backups.LastOrDefault()?.Since
            ?? timeline.Captures[0].Since;
    }

    private Finding? FindNotRestored(ClusterLife cluster)
    {
        if (!cluster.IsAwaited || _lives.NotRestoredOf(cluster) is not [_, ..] claims)
        {
            return null;
        }
        var last = _lives.Ended().Find(life => life.Cluster == cluster)?.Last ?? timeline.LastBackupsOf(cluster)[0];
        // With several of them, the command must say which.
        var command = $"dr-restore restore namespace/{timeline.Name} --data-only";
        var step =
            timeline.Replaced.Count(other => other.IsAwaited) > 1
                ? $"`{command} --from {cluster.LastPoint} --at {RestoreMoment.Now}`, and take a backup"
                : $"`{command}`, and take a backup";
        var names = string.Join(", ", claims.Select(snapshot => ClaimName.Of(snapshot.Name).Name));
        return new(
            Severity.Warning,
            Codes.Volumes.NotRestored,
            $"{ClaimName.AllOf(timeline.Name)}",
            $"the cluster was replaced, and the files that {timeline.Name} had in the old one at {HumanText.Time(last.Moment)} have not been restored: {names}",
            $"if they are to replace its present files, run {step}. If no data of that cluster is needed any more, run `dr-service release {timeline.Points[0].Point.Cluster} {cluster.LastPoint} --replaced-cluster`"
        );
    }

    private StoredApplication WithCapture(StoredApplication inPoint, PointBackup newest)
    {
        if (timeline.CaptureAfterPoints is not { } capture)
        {
            return inPoint;
        }
        if (capture.Content is not { } content)
        {
            var damage = new Finding(
                Severity.Warning,
                Codes.Volumes.Damaged,
                $"{ClaimName.AllOf(timeline.Name)}",
                $"its backup of {HumanText.Time(capture.CompletedAt)} is damaged or archived, or no trusted key has signed it",
                $"run `dr-service backup {newest.Point.Cluster} --namespace {timeline.Name}`"
            );
            return inPoint with { Findings = [.. inPoint.Findings, damage], IsAfterPoint = true };
        }
        // A capture does not know the claims that Dr never copies.
        var unprotected = inPoint.Findings.Where(finding =>
            finding.Code == Codes.Volumes.NotProtected && content.Volumes.All(volume => volume.Name != finding.Subject)
        );
        return Compose(capture, [.. capture.Findings, .. unprotected], newest) with { IsAfterPoint = true };
    }

    private StoredApplication FromEarlier(PointBackup? usable, StoredApplication present)
    {
        var earlier = usable is { Snapshots.Count: > 0 }
            ? Compose(usable, [], usable)
            : present with
            {
                Claims = [],
                Databases = [],
            };
        var lost = present.Claims.Select(claim =>
            claim.Moment is null
                ? claim
                : claim with
                {
                    Moment = null,
                    Copy = "its points are damaged, or cannot be opened",
                }
        );
        return earlier with
        {
            Claims = [.. earlier.Claims.UnionBy(lost, claim => claim.Name)],
            Findings = present.Findings,
            IsAfterPoint = false,
        };
    }

    /// <param name="point">It names the claims that are left out.</param>
    private StoredApplication Compose(Backup backup, IReadOnlyList<Finding> findings, PointBackup point)
    {
        var stored =
            from snapshot in backup.Snapshots
            let copy = snapshot.IsStale ? "its last backup has failed" : VolumeSnapshot.Describe(snapshot.Consistency)
            select new StoredClaim(
                snapshot.Name,
                snapshot.Bytes,
                snapshot.Files,
                backup.MomentOf(snapshot),
                copy + snapshot.DescribeLeftOut()
            );
        var missing =
            from finding in findings
            where finding.Code is Codes.Volumes.NotCaptured or Codes.Volumes.NotProtected or Codes.Volumes.Pending
            select new StoredClaim(finding.Subject, 0, 0, null, finding.Message);
        var leftOut = point.LeftOut.Select(left => new StoredClaim(left.What, 0, 0, null, left.Why)
        {
            IsLeftOut = true,
        });
        return new(
            timeline.Name,
            [.. stored.Concat(missing).Concat(leftOut).DistinctBy(claim => claim.Name)],
            [.. StoredDatabase.RowsOf(new(backup.Snapshots, 0), engines)],
            findings
        );
    }
}
