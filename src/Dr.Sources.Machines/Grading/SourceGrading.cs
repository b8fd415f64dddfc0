using System.Globalization;
using Dr.Findings;
using Dr.Modules.Measurements;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Machines.Grading;

/// <summary>Compares the hosts with what the point recorded about the source cluster. Pure.</summary>
public static class SourceGrading
{
    // A smaller factor is not noticeable, and two histograms of a busy disk can differ by this much.
    private const double Worse = 2;

    public static IEnumerable<Finding> Evaluate(
        Inventory inventory,
        IReadOnlyList<HostMeasurement> hosts,
        EtcdSourceFacts source
    )
    {
        var members = inventory.Etcd?.Members.Count ?? 0;
        if (members < source.Members.Count)
        {
            yield return new Finding(
                Severity.Notice,
                Codes.Source.MoreMembers,
                "inventory",
                $"the captured cluster had {source.Members.Count} members, the inventory has {members}",
                "add hosts to tolerate as many failures as before"
            );
        }

        if (SyncOf(source) is not { } had)
        {
            yield break;
        }

        foreach (var host in hosts.Where(host => host.Roles.Contains(RoleNames.Etcd) && host.SyncP99 > Worse * had))
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Source.DiskFaster,
                host.Host,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"fdatasync p99 of {host.Host} is {host.SyncP99:0.0} ms; the captured cluster's members had {had:0.0} ms"
                ),
                "expect slower writes than before; move the data to a faster disk"
            );
        }
    }

    /// <summary>The median of the members' fsync p99, in milliseconds; null if none is recorded.</summary>
    private static double? SyncOf(EtcdSourceFacts source)
    {
        var known = source.Members.Select(member => member.WalFsyncP99).OfType<double>().Order().ToList();
        return known.Count == 0 ? null : known[known.Count / 2] * 1000;
    }
}
