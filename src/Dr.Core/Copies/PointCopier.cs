using Dr.Capture;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Leases;
using Dr.Locks;
using Dr.Manifests;
using Dr.Retention;
using Dr.Runs;
using Dr.Stores;

namespace Dr.Copies;

/// <summary>Copies the points of one cluster, with their proofs and holds, and its drill reports. Needs no identity.</summary>
/// <remarks>The two stores are its only state, so the next run resumes a killed one. It never changes the source.</remarks>
/// <param name="policy">The target's.</param>
/// <param name="leases">The target's. The lease keeps a prune from removing what is not committed yet.</param>
public sealed class PointCopier(ObjectCopier objects, RetentionPolicy policy, StoreLeases leases, TimeProvider clock)
{
    // After this time, a large upload makes way for new points and for the data of smaller applications.
    private static readonly TimeSpan s_round = TimeSpan.FromMinutes(15);

    private readonly Catalog _source = new(objects.Source, objects.From, objects.Trusted);

    private readonly PruneGuard _guard = new(objects.Target, objects.To);
    private readonly OriginalCheck _originals = new(objects, clock);

    public IReadOnlyList<ISharedObjects> Shared { get; init; } = [];

    /// <summary>The name of the target in dr.yaml, for the commands in hints.</summary>
    public required string TargetName { get; init; }

    /// <summary>Determines the points that the segments of the source start from; null if there are none.</summary>
    public SegmentRetention? Segments { get; init; }

    /// <summary>What the applications need of a listing of the source, under the target's policy; null if there are none.</summary>
    public Func<CatalogListing, CancellationToken, Task<ApplicationNeeds>>? FindNeedsAsync { get; init; }

    /// <summary>The newest point that the target was seen to have with all its data; null before the first listing, or if it has none.</summary>
    public RecoveryPointId? Newest { get; private set; }

    /// <summary>Null if points that disappear from the target are not reported.</summary>
    public KnownPoints? Known { get; init; }

    /// <summary>The points that have disappeared from the target, also if the run has failed since; null if there are none.</summary>
    public Finding? Vanished { get; private set; }

    /// <summary>The points of the source that were not copied, because their manifest is damaged or lost.</summary>
    public IReadOnlyList<Finding> Unreadable { get; private set; } = [];

    /// <summary>Whether <see cref="Vanished"/> is known.</summary>
    public bool HasListed { get; private set; }

    private PointRecords Records => field ??= new(objects, _originals, Shared);

    private Catalog Target => field ??= new(objects.Target, objects.To, objects.Trusted, Shared);

    /// <inheritdoc cref="RunAsync(Func{Task}, CancellationToken)"/>
    public Task<CopyReport> RunAsync(CancellationToken cancellationToken) =>
        RunAsync(() => Task.CompletedTask, cancellationToken);

    /// <summary>Copies the points, and then the data of their applications.</summary>
    /// <param name="afterPoints">Called between the two.</param>
    /// <exception cref="StoreException">One of the stores failed.</exception>
    /// <exception cref="LeaseHeldException">Another run holds the target's lease.</exception>
    public async Task<CopyReport> RunAsync(Func<Task> afterPoints, CancellationToken cancellationToken)
    {
        var total = new CopyReport();
        while (true)
        {
            var target = await ListTargetAsync(cancellationToken);
            // Listed before the shared objects, which therefore include all that these points need.
            var source = await _source.ListAsync(cancellationToken);
            var round = await CopyPointsAsync(source, target, cancellationToken);
            await afterPoints();
            var (ofShared, isUnfinished) = await CopySharedAsync(cancellationToken);
            round = round.Add(ofShared ?? new());
            total = total.Add(round) with
            {
                Expired = round.Expired,
                Findings = [.. total.Findings.Union(round.Findings)],
            };
            if (isUnfinished)
            {
                continue;
            }
            // What counts is what the target has now, not what was sent.
            target = total.Points.Count > 0 || ofShared is not null ? await ListTargetAsync(cancellationToken) : target;
            return total with
            {
                Findings =
                [
                    .. total.Findings,
                    .. CopyReport.OfIncomplete(target, source, objects.To, TargetName),
                    .. ArchivedObjects.Findings(target.Points.Select(entry => (entry.Point.Id, entry.Archived))),
                ],
            };
        }
    }

    private async Task<CopyReport> CopyPointsAsync(
        CatalogListing source,
        CatalogListing target,
        CancellationToken cancellationToken
    )
    {
        Unreadable =
        [
            .. source.Findings.Where(finding =>
                finding.Severity == Severity.Critical
                && !source.Ids.Concat(target.Ids).Any(id => $"{id}" == finding.Subject)
            ),
        ];
        var missing = CopySelection.Missing(source, target);
        var wanted = missing.Count == 0 ? [] : await WantedAsync(missing, source, target, cancellationToken);
        // Records are written without a lease.
        await using var lease = wanted.Count > 0 ? await leases.AcquireAsync("copy", cancellationToken) : null;
        await SweepAsync(lease, cancellationToken);
        await _guard.CopyAsync(objects.Source, objects.From, cancellationToken);
        var report = await Records.UpdateAsync(source, target, TargetName, cancellationToken);
        foreach (var point in wanted)
        {
            report = report.Add(await TryCopyAsync(point, lease!, cancellationToken));
        }
        return report with { Expired = missing.Count - wanted.Count };
    }

    private async Task<CatalogListing> ListTargetAsync(CancellationToken cancellationToken)
    {
        var target = await Target.ListAsync(cancellationToken);
        Newest = target.Points.FirstOrDefault(entry => entry.IsComplete)?.Point.Id;
        Vanished = Known is null ? null : await Known.CheckAsync(target.Ids, cancellationToken);
        HasListed = true;
        return target;
    }

    private async Task<List<RecoveryPoint>> WantedAsync(
        List<CatalogEntry> missing,
        CatalogListing source,
        CatalogListing target,
        CancellationToken cancellationToken
    )
    {
        var now = clock.GetUtcNow();
        var needs = FindNeedsAsync is null ? ApplicationNeeds.None : await FindNeedsAsync(source, cancellationToken);
        var replaced = source.KeptClusters(policy.Deleted, now);
        var rest = new RetentionFacts([], [], [], await _source.ReadHoldsAsync(cancellationToken))
        {
            Needed = needs.Points,
            Replaced = replaced,
            Chains = Segments is null ? [] : await Segments.PlanAsync(source, needs, replaced, now, cancellationToken),
        };
        var kept = CopySelection.Kept(objects.From.Cluster, source.Points.Concat(target.Points), rest, policy, now);
        return [.. missing.Select(entry => entry.Point).Where(point => kept.Contains(point.Id))];
    }

    // The sweep only saves space, and the target's account may lack the permission.
    private Task SweepAsync(Lease? lease, CancellationToken cancellationToken) =>
        lease is null
            ? Task.CompletedTask
            : new UnfinishedPutsSweep(objects.Target, objects.To.Root).RunAsync(cancellationToken);

    /// <returns>No report if the target lacks nothing.</returns>
    private async Task<(CopyReport? Report, bool IsUnfinished)> CopySharedAsync(CancellationToken cancellationToken)
    {
        CopyReport? report = null;
        foreach (var shared in Shared)
        {
            if ((await new SharedCopier(objects, shared).MissingAsync(cancellationToken)).Count == 0)
            {
                continue;
            }
            await using var lease = await leases.ForSharedData().AcquireAsync("copy", cancellationToken);
            await SweepAsync(lease, cancellationToken);
            // Listed again, because a prune of the target may have run until now.
            var copier = new SharedCopier(objects, shared);
            var missing = await copier.MissingAsync(cancellationToken);
            var started = clock.GetTimestamp();
            var copied = await copier.RunAsync(
                missing,
                () => clock.GetElapsedTime(started) > s_round,
                cancellationToken
            );
            report = (report ?? new()).Add(copied);
            if (copier.IsUnfinished)
            {
                return (report, true);
            }
        }
        return (report, false);
    }

    private async Task<CopyReport> TryCopyAsync(RecoveryPoint point, Lease lease, CancellationToken cancellationToken)
    {
        if (_originals.DamageOf(point.Id) is { } known)
        {
            return CopyReport.Of($"{point.Id}", known);
        }

        var step = $"copy/{point.Id}";
        objects.Progress.Report(new RunEvent(step, RunEventKind.Started, $"copy {point.Id}"));
        var report = await CopyOrReportAsync();
        objects.Progress.Report(
            report is { Points: [], Findings: [var finding] }
                ? new RunEvent(step, RunEventKind.Failed, finding.Message)
                : new RunEvent(step, RunEventKind.Ended, report.Points.Count > 0 ? "copied" : "pruned meanwhile")
        );
        return report;

        async Task<CopyReport> CopyOrReportAsync()
        {
            try
            {
                return await CopyAsync(point, lease, cancellationToken);
            }
            catch (IntegrityException damage)
            {
                return CopyReport.Of(
                    $"{point.Id}",
                    damage.IsStoreFault ? damage : _originals.Remember(point.Id, damage)
                );
            }
            catch (StoreException missing) when (missing.Kind == StoreErrorKind.NotFound)
            {
                // A prune removes the manifest first.
                return await objects.Source.FindAsync(objects.From.Manifest(point.Id), cancellationToken) is null
                    ? new CopyReport()
                    : CopyReport.Of($"{point.Id}", new IntegrityException(missing.Message, missing.Hint));
            }
        }
    }

    private async Task<CopyReport> CopyAsync(RecoveryPoint point, Lease lease, CancellationToken cancellationToken)
    {
        var from = objects.From;
        var bytes = 0L;
        var manifest = await objects.ReadSignedAsync(from.Manifest(point.Id), cancellationToken);
        foreach (var entry in Manifest.Parse(manifest.Content, $"the manifest of {point.Id}").Objects())
        {
            bytes += await objects.CopyAsync(from.InPoint(point.Id, entry.Key), entry.StoredDigest, cancellationToken);
        }

        // Holds come before the manifest, so that no prune sees the point without them.
        await Records.CopyHoldsAsync(point.Id, cancellationToken);
        if (PruneGuard.IsNeededFor(point.Manifest))
        {
            await _guard.GuardPointsAsync(point.Id, cancellationToken);
        }
        var locks = new PointLocks(objects.Target, objects.To, Shared, clock) { Original = (objects.Source, from) };
        var unlocked = await locks.LockAsync(point.Manifest, cancellationToken);
        await lease.RefuseLostAsync(cancellationToken);
        await objects.PutSignedAsync(from.Manifest(point.Id), manifest, cancellationToken);
        Newest = Newest > point.Id || point.HasSharedData ? Newest : point.Id;
        await Records.CopyProofsAsync(point, cancellationToken);
        return new CopyReport
        {
            Points = [point.Id],
            Bytes = bytes,
            Findings = unlocked is null ? [] : [unlocked],
        };
    }
}
