using Dr.Catalogs;
using Dr.Findings;
using Dr.Leases;
using Dr.Runs;
using Dr.Stores;

namespace Dr.Retention;

/// <summary>Removes the points of one cluster that no rule keeps.</summary>
/// <remarks>If the process is killed, every point is either intact or gone, and the next run does the rest.</remarks>
public sealed class Pruner(
    IObjectStore store,
    Catalog catalog,
    RetentionPolicy policy,
    StoreLeases leases,
    TimeProvider clock,
    IProgress<RunEvent> progress
)
{
    internal const string Purpose = "prune";

    /// <summary>Null if segments are neither considered nor removed.</summary>
    public SegmentRetention? Segments { get; init; }

    /// <summary>Pruned after the points.</summary>
    public IReadOnlyList<ISharedData> Shared { get; init; } = [];

    /// <summary>Decides which points to keep and remove. Writes nothing.</summary>
    public async Task<PrunePlan> PlanAsync(CancellationToken cancellationToken) =>
        await PlanAsync((await ReadAsync(cancellationToken)).Facts, clock.GetUtcNow(), cancellationToken);

    /// <summary>The plan for an earlier time, over the points that still exist. What it removes is overdue since then.</summary>
    public async Task<PrunePlan> PlanAsync(DateTimeOffset at, CancellationToken cancellationToken)
    {
        var (facts, _) = await ReadAsync(cancellationToken);
        // A release, or a newer proven point, makes an old point removable only from that time on.
        var then = facts with
        {
            Points = [.. facts.Points.Where(point => point.StartedAt <= at)],
            Holds = await catalog.ReadHoldsAsync(at, cancellationToken),
        };
        return await PlanAsync(then, at, cancellationToken);
    }

    /// <summary>Removes at most this many points.</summary>
    public Task<PruneReport> RunAsync(int atMost, CancellationToken cancellationToken) =>
        RunAsync(_ => atMost, cancellationToken);

    /// <param name="atMost">How many points may be removed now, so that a wrong policy cannot empty a store in one unattended night.</param>
    /// <param name="cancellationToken">The prune can be cancelled safely at any time.</param>
    /// <exception cref="Errors.LeaseHeldException">Another run holds the lease, or has taken it over.</exception>
    public async Task<PruneReport> RunAsync(Func<PrunePlan, int> atMost, CancellationToken cancellationToken)
    {
        var report = await RemovePointsAsync(atMost, cancellationToken);
        foreach (var data in Shared)
        {
            report = report with { Findings = [.. report.Findings.Union(await data.PruneAsync(cancellationToken))] };
        }

        return report;
    }

    private async Task<PruneReport> RemovePointsAsync(Func<PrunePlan, int> atMost, CancellationToken cancellationToken)
    {
        await using var lease = await PruneLease.AcquireAsync(leases, store, catalog.Layout, cancellationToken);
        var (facts, listing) = await ReadAsync(cancellationToken);
        var plan = await PlanAsync(facts, clock.GetUtcNow(), cancellationToken);
        var most = atMost(plan);
        var removed = new List<PruneDecision>();
        var refused = new List<Finding>();
        foreach (var decision in plan.Going.Take(most))
        {
            await lease.CheckAsync(cancellationToken);
            // With clock skew, a process that adds a hold may treat this prune as crashed and not wait for it.
            if ((await catalog.ReadHoldsAsync(cancellationToken)).Contains(decision.Id))
            {
                continue;
            }

            if (decision.State is not null)
            {
                await lease.AnnounceAsync(decision.Id, cancellationToken);
            }

            if (await RemoveAsync(decision, cancellationToken) is { } finding)
            {
                refused.Add(finding);
            }
            else
            {
                removed.Add(decision);
            }
        }

        var (segments, stayed) = Segments is null
            ? (0, [])
            : await Segments.RemoveAsync(store, facts.Chains, clock.GetUtcNow(), cancellationToken);
        var held = await lease.RequireAsync(cancellationToken);
        foreach (var data in Shared)
        {
            refused.AddRange(await data.ExpireAsync(listing, held, cancellationToken));
        }

        if (removed.Count > 0)
        {
            await (await StoreMarkers.ReadAsync(store, catalog.Layout, cancellationToken)).RemoveExpiredAsync(
                store,
                cancellationToken
            );
        }

        return new PruneReport(
            plan,
            [.. removed.Select(decision => decision.Id)],
            removed.Sum(decision => decision.StoredSize),
            Math.Max(0, plan.Going.Count() - most),
            [.. plan.Findings, .. refused, .. stayed]
        )
        {
            RemovedSegments = segments,
        };
    }

    private async Task<(RetentionFacts Facts, CatalogListing Listing)> ReadAsync(CancellationToken cancellationToken)
    {
        await new PruneGuard(store, catalog.Layout).RequireKnownRulesAsync(cancellationToken);
        var (facts, listing) = await new RetentionReader(store, catalog).ReadAsync(cancellationToken);
        var needs = ApplicationNeeds.Join(
            await Task.WhenAll(Shared.Select(data => data.FindNeedsAsync(policy, listing, cancellationToken)))
        );
        var now = clock.GetUtcNow();
        var replaced = listing.KeptClusters(policy.Deleted, now);
        var chains = Segments is null ? [] : await Segments.PlanAsync(listing, needs, replaced, now, cancellationToken);
        return (facts with { Needed = needs.Points, Replaced = replaced, Chains = chains }, listing);
    }

    private async Task<PrunePlan> PlanAsync(
        RetentionFacts facts,
        DateTimeOffset at,
        CancellationToken cancellationToken
    )
    {
        var wanted = RetentionPlanner.Plan(catalog.Layout.Cluster, policy, facts, at);
        var guards = await new GuardReader(store, catalog.Layout, clock).ReadAsync(wanted.Going, cancellationToken);
        var locks = guards
            .Where(guard => guard.Value.LockedUntil is not null)
            .ToDictionary(guard => guard.Key, guard => guard.Value.LockedUntil!.Value);
        var plan = RetentionPlanner.Plan(catalog.Layout.Cluster, policy, facts with { Locks = locks }, at);
        return plan.Going.Any(decision => guards.GetValueOrDefault(decision.Id)?.OutlivesDelete == true)
            ? plan with
            {
                Findings = [.. plan.Findings, SpaceStays()],
            }
            : plan;
    }

    private async Task<Finding?> RemoveAsync(PruneDecision decision, CancellationToken cancellationToken)
    {
        var step = $"prune/{decision.Id}";
        progress.Report(new RunEvent(step, RunEventKind.Started, $"remove {decision.Id}"));
        var refused = await new PointRemoval(store, catalog.Layout).RemoveAsync(decision, cancellationToken);
        progress.Report(
            refused is null
                ? new RunEvent(step, RunEventKind.Ended, "removed")
                : new RunEvent(step, RunEventKind.Failed, refused.Message)
        );
        return refused;
    }

    private Finding SpaceStays() =>
        new(
            Severity.Notice,
            Codes.Prune.VersionsStay,
            store.Description,
            "the bucket keeps deleted objects as old versions, so a prune frees no space by itself",
            "make sure that a lifecycle rule of the bucket removes old versions after a few days"
        );
}
