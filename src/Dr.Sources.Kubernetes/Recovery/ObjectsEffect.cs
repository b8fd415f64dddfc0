using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Whether a run has written objects, and what its workloads and claims say about the application. Pure.</summary>
internal static class ObjectsEffect
{
    public static PartEffect Of(RestorePlan plan, RestoreReport report, IReadOnlyList<JournalEntry> entries) =>
        new(HasWritten(plan, entries))
        {
            Checks = report.Objects?.Workloads is { } workloads
                ? [.. ChecksOf(workloads), .. EmptyClaims(plan, report)]
                : [],
        };

    internal static IEnumerable<ApplicationHealth> ChecksOf(WorkloadsObservation seen)
    {
        if (seen.NotChecked is { } reason)
        {
            yield return new(ApplicationState.NotChecked, reason);
        }

        foreach (var workload in seen.NotReady)
        {
            yield return new(ApplicationState.DoesNotWork, $"{workload.Name} is not ready");
        }

        foreach (var name in seen.Stopped ?? [])
        {
            yield return new(ApplicationState.NotChecked, $"{name} is scaled to 0");
        }

        if (seen.Ready.Count > 0)
        {
            yield return new(ApplicationState.Works);
        }

        foreach (var check in seen.Others is null ? [] : ChecksOf(seen.Others))
        {
            yield return check;
        }
    }

    private static IEnumerable<ApplicationHealth> EmptyClaims(RestorePlan plan, RestoreReport report)
    {
        var missing = report.Rows.Where(row => row.State == ItemState.NotRestored).Select(row => row.Name).ToHashSet();
        return from claim in plan.Claims ?? []
            where claim.Binding is not (ClaimBinding.Exists or ClaimBinding.Replace or ClaimBinding.Reattach)
            where missing.Contains(claim.Captured) || missing.Contains($"{ApiTypes.Claims.Kind}/{claim.Name}")
            select new ApplicationHealth(ApplicationState.DoesNotWork, $"the claim {claim.Name} lacks its data");
    }

    private static bool HasWritten(RestorePlan plan, IReadOnlyList<JournalEntry> entries) =>
        plan.Inventory.Rollback is not null
        || plan.Inventory.RequiredObjects.Release
        || plan.Steps.Any(step => step.Id == ObjectsSteps.KeepVolumes)
        || entries.FactsOf<WaveResult>(ObjectsSteps.Load)?.Written
            > (entries.FactsOf<ListedWorkloads>(ObjectsSteps.Workloads)?.Defaults ?? 0)
        || entries.FactsOf<RestoredSecrets>(ObjectsSteps.Secrets) is { Written: not 0 }
        // A second attempt finds the Secrets of the first, and does not count them.
        || entries.Count(entry => entry is { Step: ObjectsSteps.Secrets, Kind: RunEventKind.Started }) > 1;
}
