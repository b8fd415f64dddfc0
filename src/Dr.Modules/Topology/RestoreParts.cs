using Dr.Errors;
using Dr.Infrastructure.KeyMaterial;
using Dr.Manifests;
using Dr.Recovery;

namespace Dr.Modules.Topology;

/// <summary>Chooses the parts to restore: those that the origin holds, the inventory describes, and the user asked for. Pure.</summary>
/// <remarks>
/// etcd and objects are alternative ways to restore a cluster, so both together are refused. The default is the etcd snapshot, which has
/// every object and the Secrets.
/// </remarks>
public static class RestoreParts
{
    public const string Keys = "keys";
    public const string Etcd = "etcd";
    public const string Kubeadm = "kubeadm";
    public const string MySql = "mysql";
    public const string Objects = "objects";

    /// <summary>The other services on the hosts. They come from the inventory, not from a point.</summary>
    public const string Services = "services";

    /// <summary>Dead members of a running cluster. No point holds this part, and it is not combined with others.</summary>
    public const string Member = "member";

    /// <summary>The check that requests reach their backends. As with <see cref="Services"/>, no point holds it.</summary>
    public const string LoadBalancer = "load-balancer";

    /// <summary>In the order of plans and reports.</summary>
    public static IReadOnlyList<string> All { get; } = [Keys, Etcd, Kubeadm, MySql, Objects, Services, LoadBalancer];

    /// <summary>These are never in a point, so an inventory section is enough.</summary>
    public static IReadOnlyList<string> OfInventory { get; } = [Services, LoadBalancer];

    /// <summary>What a point holds, or should hold. Keys are not expected if all are declared to be in escrow.</summary>
    public static IReadOnlyList<string> HeldBy(Manifest manifest) =>
        InOrder(manifest.Sources.Select(source => source.Key).Where(part => part != Keys || AreKeysWanted(manifest)));

    /// <summary>The built-in parts in their order, then the others. Replaced members take the place of etcd.</summary>
    public static IReadOnlyList<string> InOrder(IEnumerable<string> parts) => [.. parts.OrderBy(Position)];

    public static int Position(string part) => All.TakeWhile(known => known != (part == Member ? Etcd : part)).Count();

    /// <summary>The part that a section of the inventory is for.</summary>
    public static string OfSection(string name) => name == "loadBalancer" ? LoadBalancer : name.ToLowerInvariant();

    /// <summary>The parts that a restore would take from a point that holds everything.</summary>
    public static IReadOnlyList<string> NeededBy(Inventory inventory, IReadOnlyList<string> only) =>
        only.Count == 0 ? [.. inventory.Places.Where(part => part != Objects || !inventory.Places.Contains(Etcd))]
        : inventory.Places.Contains(Kubeadm) && only.Any(part => part is Etcd or Kubeadm)
            ? [.. only.Union([Etcd, Kubeadm])]
        : only;

    /// <param name="held">What the point or the file holds.</param>
    /// <param name="placed">What the inventory has a place for.</param>
    /// <param name="only">What was asked for; empty: everything.</param>
    /// <returns>The parts, and a decision for each that is held or has a place, and is left.</returns>
    /// <exception cref="DrException">What was asked for is not held or has no place, or nothing is left (<see cref="ErrorCode.Usage"/>).</exception>
    public static (IReadOnlyList<string> Parts, IReadOnlyList<Decision> Left) Choose(
        IReadOnlyList<string> held,
        IReadOnlyList<string> placed,
        IReadOnlyList<string> only
    )
    {
        if (held is [Member])
        {
            return placed.Contains(Etcd) && only.Count == 0
                ? (placed.Contains(Kubeadm) ? [Member, Kubeadm] : held, [])
                : throw Refused("the inventory has no place for etcd", "describe the members under 'etcd:' there");
        }

        held = [.. held, .. OfInventory.Where(placed.Contains)];
        only = WithKubeadm(held, placed, only);
        RefuseImpossible(held, placed, only);
        var parts = InOrder(held.Distinct())
            .Where(part => placed.Contains(part) && (only.Count == 0 || only.Contains(part)))
            .ToList();
        if (only.Count == 0 && parts.Contains(Etcd))
        {
            parts.Remove(Objects);
        }

        // Objects are written through an API server, which these parts would stop.
        if (parts.Contains(Objects))
        {
            parts.RemoveAll(OfInventory.Contains);
        }

        // The user expects every described part to be restored, unless the etcd snapshot covers it.
        var missing = placed.Where(part => only.Count == 0 && !(part == Objects && parts.Contains(Etcd)));
        return parts.Count > 0
            ? (parts, [.. held.Union(missing).Except(parts).Select(part => Left(part, held, placed, only))])
            : throw Refused(
                $"it holds {Words(held)}, and the inventory has a place for {Words(placed)}",
                "add the parts to restore to the inventory"
            );
    }

    // why: etcd as a static pod needs the certificates of kubeadm, and a control plane without the data would start an empty cluster
    private static IReadOnlyList<string> WithKubeadm(
        IReadOnlyList<string> held,
        IReadOnlyList<string> placed,
        IReadOnlyList<string> only
    )
    {
        string[] both = [Etcd, Kubeadm];
        var isWanted = only.Count == 0 ? both.Any(held.Contains) : both.Any(only.Contains);
        if (!placed.Contains(Kubeadm) || !isWanted)
        {
            return only;
        }

        return both.All(held.Contains)
            ? (only.Count == 0 ? only : [.. only.Union(both)])
            : throw Refused(
                $"a kubeadm cluster is rebuilt from etcd and kubeadm together, and it holds {Words(held)}",
                "restore a point that has both; `dr-restore list` shows what each point holds"
            );
    }

    // Skipped bundles count too: their host was down during the capture, and a restore must report them as missing.
    private static bool AreKeysWanted(Manifest manifest) =>
        KeyFacts.TryOf(manifest) is not { Bundles.Count: 0 }
        || manifest.LeftOut.Any(one => one.What.StartsWith($"{Keys}/", StringComparison.Ordinal));

    private static void RefuseImpossible(
        IReadOnlyList<string> held,
        IReadOnlyList<string> placed,
        IReadOnlyList<string> only
    )
    {
        if (only.FirstOrDefault(part => !held.Contains(part)) is { } missing)
        {
            throw Refused($"it holds no {missing}, only {Words(held)}", $"leave {missing} out of --only");
        }

        if (only.FirstOrDefault(part => !placed.Contains(part)) is { } homeless)
        {
            throw Refused($"the inventory has no place for {homeless}", $"describe it under '{Key(homeless)}:' there");
        }

        if (only.Contains(Etcd) && only.Contains(Objects))
        {
            throw Refused(
                "etcd and objects are alternative ways to restore a cluster",
                "choose one: --only etcd restores every object and the Secrets; --only objects fills an empty cluster"
            );
        }
    }

    private static Decision Left(
        string part,
        IReadOnlyList<string> held,
        IReadOnlyList<string> placed,
        IReadOnlyList<string> only
    ) =>
        new(
            $"{part} is left out",
            "NOT restored",
            !held.Contains(part) ? "the inventory has a place for it, and the point or file holds none"
                : !placed.Contains(part) ? "the inventory has no place for it"
                : only.Count > 0 && !only.Contains(part) ? "it was not asked for"
                : OfInventory.Contains(part) ? "objects are written through the API server, which must keep running"
                : "the etcd snapshot contains every object; --only objects is the alternative"
        );

    private static string Key(string part) => part == LoadBalancer ? "loadBalancer" : part;

    private static string Words(IReadOnlyList<string> parts) =>
        parts.Count == 0 ? "nothing" : string.Join(" and ", parts);

    private static DrException Refused(string why, string hint) =>
        new(ErrorCode.Usage, $"this restore would not do what was asked: {why}", hint);
}
