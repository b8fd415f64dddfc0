using Dr.Findings;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Machines.Grading;

/// <summary>Checks whether the loss of one failure zone breaks the quorum. Pure.</summary>
/// <remarks>Five members should be spread 2/2/1, so that three remain after the loss of any zone.</remarks>
public static class ZoneGrading
{
    public static IEnumerable<Finding> Evaluate(Inventory inventory)
    {
        var zones = (inventory.Etcd?.Members ?? [])
            .Select(member => (member.Name, inventory.Host(member.Host).Zone))
            .ToList();
        if (zones.Count < 3)
        {
            yield break;
        }

        if (zones.Exists(member => member.Zone is null))
        {
            yield return new Finding(
                Severity.Notice,
                Codes.Zones.Unknown,
                "inventory",
                $"the inventory sets no failure zone for {string.Join(", ", zones.Where(member => member.Zone is null).Select(member => member.Name))}",
                $"set `zone` for every host; spread {zones.Count} members {Wanted(zones.Count)}"
            );
            yield break;
        }

        var spared = (zones.Count - 1) / 2;
        foreach (var zone in zones.GroupBy(member => member.Zone!).Where(zone => zone.Count() > spared))
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Zones.Majority,
                zone.Key,
                $"zone {zone.Key} holds {zone.Count()} of {zones.Count} members ({string.Join(", ", zone.Select(member => member.Name))}): its loss ends the quorum",
                $"spread them {Wanted(zones.Count)} over zones"
            );
        }
    }

    // At least three zones are needed, and each may hold at most as many members as the quorum can lose.
    private static string Wanted(int members)
    {
        var each = Enumerable.Range(0, 3).Select(zone => (members / 3) + (zone < members % 3 ? 1 : 0));
        return string.Join('/', each);
    }
}
