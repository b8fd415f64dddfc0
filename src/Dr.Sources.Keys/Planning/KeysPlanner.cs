using Dr.Errors;
using Dr.Infrastructure.KeyMaterial;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Keys.Planning;

/// <summary>Plans the restore of key material. Pure.</summary>
public static class KeysPlanner
{
    /// <param name="members">The captured etcd members; empty if unknown.</param>
    /// <exception cref="DrException">The inventory names a bundle that the point does not hold (<see cref="ErrorCode.Usage"/>).</exception>
    public static RestorePlan Add(RestorePlan plan, KeyFacts facts, IReadOnlyList<RecordedMember> members)
    {
        var inventory = plan.Inventory.RequiredKeys;
        var held = facts.Bundles.Where(bundle => bundle.Files.Count > 0).ToDictionary(bundle => bundle.Name);
        if (inventory.Bundles.Keys.FirstOrDefault(name => !held.ContainsKey(name)) is { } unknown)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"{plan.Origin} holds no bundle of keys named {unknown}, only {string.Join(", ", held.Keys.DefaultIfEmpty("none"))}",
                // The bundle's host may have been down for several backups; older keys are no reason to restore older data.
                $"fix keys.bundles in the inventory; or restore {unknown} from an older point that has it with "
                    + "`dr-restore run POINT --inventory FILE --only keys`, then remove it from the inventory and start again"
            );
        }

        return plan.With(
            [
                .. inventory
                    .Bundles.OrderBy(bundle => bundle.Key, StringComparer.Ordinal)
                    .Select(bundle => Placed(held[bundle.Key], bundle.Value)),
                .. held.Keys.Except(inventory.Bundles.Keys).Select(NotPlaced),
            ],
            KeysSteps.For(plan.Inventory, plan.Run)
        ) with
        {
            Keys = new KeysRestorePlan(facts) { Members = members },
        };
    }

    private static Decision Placed(BundleFacts bundle, IReadOnlyList<string> hosts) =>
        new(
            $"keys {bundle.Name}",
            $"{bundle.Files.Count} files onto {string.Join(", ", hosts)}",
            $"as captured on {bundle.Host}; existing files that differ are renamed and kept"
        );

    private static Decision NotPlaced(string bundle) =>
        new($"keys {bundle}", "NOT restored", "the inventory names no host for it");
}

/// <summary>The part of a plan that restores key material.</summary>
public sealed record KeysRestorePlan(KeyFacts Source)
{
    /// <summary>The captured etcd members, whose addresses appear in the key material. See <see cref="KeyAddresses"/>.</summary>
    public IReadOnlyList<RecordedMember> Members { get; init; } = [];
}

/// <param name="Hosts">Hosts that received key material.</param>
/// <param name="Files">Files that were written and read back.</param>
/// <param name="Renewed">Reissued certificates among those files.</param>
public sealed record KeysObservation(int Hosts, int Files, int Renewed);
