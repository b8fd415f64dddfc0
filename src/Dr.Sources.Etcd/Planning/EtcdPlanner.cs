using System.Globalization;
using Dr.Infrastructure.Wording;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Etcd.Planning;

/// <summary>Plans the etcd part. Facts in, plan out: no clock, no disk, no network.</summary>
public static class EtcdPlanner
{
    /// <param name="tools">By host: which programs restore and serve.</param>
    /// <param name="seen">The highest revision that clients are known to have seen; null: none is known.</param>
    /// <exception cref="Dr.Errors.DrException">The request cannot work, for example a quota smaller than the file.</exception>
    public static RestorePlan Add(
        RestorePlan plan,
        EtcdSourceFacts source,
        IReadOnlyDictionary<string, EtcdToolFacts> tools,
        long? seen = null
    )
    {
        var inventory = plan.Inventory.RequiredEtcd;
        var canBump = inventory.Members.All(member => tools[member.Host].CanBump);
        var (bump, bumpWhy) = canBump ? BumpRule.Decide(source, plan.PlannedAt, seen) : (0, "the tools cannot bump");
        var (quota, quotaWhy) = QuotaRule.Decide(source, inventory.QuotaBytes);
        var token = $"{plan.Inventory.Cluster}-{plan.Run}";
        var initial = string.Join(',', inventory.Members.Select(member => $"{member.Name}={Text(member.PeerUrl)}"));
        var v2 = V2Rule.Decide(source, inventory, tools.Values);
        IReadOnlyList<Decision> decisions =
        [
            new Decision(
                "new cluster token",
                token,
                "no surviving member of the old cluster can join the new one"
            ).AsDetail(),
            new Decision(
                "initial cluster",
                initial,
                "byte-identical for all members: their ids are computed from it"
            ).AsDetail(),
            BumpDecision(canBump, bump, bumpWhy).AsDetail(canBump),
            new Decision("quota", $"{HumanText.Capacity(quota)} ({Number(quota)} bytes)", quotaWhy).AsDetail(),
            Sizes(source, inventory).AsDetail(),
            .. plan.Kind.StopsOldCluster ? [KeptBeside(plan).Briefly()] : Array.Empty<Decision>(),
            Spread(plan.Inventory).AsDetail(),
            .. v2 is null ? [] : new[] { v2.Value.Decision },
        ];
        return plan.With(decisions, EtcdSteps.For(plan, source)) with
        {
            Etcd = new EtcdRestorePlan(token, initial, bump, quota, source, tools)
            {
                ServesV2 = v2 is { Serves: true },
            },
        };
    }

    /// <summary>A URL as etcd wants it: without the slash that <see cref="Uri"/> adds.</summary>
    public static string Text(Uri url) => url.GetLeftPart(UriPartial.Authority);

    private static Decision BumpDecision(bool canBump, long bump, string why) =>
        canBump
            ? new(
                "revision bump",
                Number(bump),
                $"{why}; marked compacted, so old watches are refused and clients relist"
            )
            : new(
                "revision bump",
                "none",
                $"{why} (they have no --bump-revision); clients that watch the cluster must be restarted, see the report"
            );

    private static Decision KeptBeside(RestorePlan plan) =>
        new(
            "old data",
            $"kept beside as DATADIR.before-{plan.Run}",
            "--in-place: etcd on these hosts is stopped; you can roll back to its data until you remove it"
        );

    private static Decision Sizes(EtcdSourceFacts source, EtcdInventory inventory)
    {
        var size = source.LargestSize;
        return new(
            "space",
            $"{HumanText.Capacity(3 * size)} on each of {inventory.Members.Count} hosts",
            $"3 × the database of {HumanText.Capacity(size)}: the staged file, the member, a copy for defragmentation"
        );
    }

    private static Decision Spread(Inventory inventory)
    {
        var members = inventory.RequiredEtcd.Members.Count;
        var zones = inventory.RequiredEtcd.Members.GroupBy(member => inventory.Host(member.Host).Zone).ToList();
        var majority = (members / 2) + 1;
        var named = zones.All(zone => zone.Key is not null);
        var survives = named && zones.All(zone => members - zone.Count() >= majority);
        return new(
            "members",
            Number(members),
            $"quorum is {majority}; "
                + (
                    survives ? $"over {zones.Count} zones, the loss of any one leaves a quorum"
                    : named
                        ? $"over {zones.Count} zone{(zones.Count == 1 ? "" : "s")}, the loss of one can break the quorum"
                    : "the inventory names no zones"
                )
        );
    }

    private static string Number(long number) => number.ToString("N0", CultureInfo.InvariantCulture);
}
