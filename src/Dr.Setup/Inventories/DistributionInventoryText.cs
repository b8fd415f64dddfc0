using Dr.Application.Configuration;
using Dr.Distributions.Model;
using Dr.Errors;
using Dr.LiveCluster.Nodes;
using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Setup.Inventories;

/// <summary>Matches new machines with the captured nodes of RKE2 or k3s, and writes the inventory. Pure.</summary>
internal static class DistributionInventoryText
{
    /// <param name="members">The servers with the role etcd; empty if every control plane has it.</param>
    /// <exception cref="DrException">The machines do not fit a cluster on SQLite (<see cref="ErrorCode.Usage"/>).</exception>
    public static GeneratedInventory Of(
        RecoveryPoint point,
        DistributionCluster cluster,
        IReadOnlyList<NewMachine> nodes,
        IReadOnlyList<NewMachine> members,
        SshAccess ssh
    )
    {
        if (
            cluster.Datastore == Datastore.Sqlite
            && (members.Count > 0 || nodes.Count(node => node.IsControlPlane) > 1)
        )
        {
            throw new DrException(
                ErrorCode.Usage,
                $"the cluster of {point.Id} keeps its state in SQLite, so it has one server",
                "give one address to --control-planes, and leave out --etcd"
            );
        }

        var alone = members.ExceptBy(nodes.Select(node => node.Address), member => member.Address);
        var machines = Match(
            cluster,
            [.. alone.Select(member => member with { IsEtcdOnly = true }), .. nodes],
            RolesOf
        );
        var renamed = machines.FindAll(machine => machine.Replaces is not null && machine.Replaces != machine.Name);
        var text = $$"""
            {{InventoryText.Header(point, Distribution.Page, ssh)}}
            # The name of a host becomes the name of its node. The first server gets the datastore, and the others join it.
            hosts:
            {{string.Join(
                '\n',
                machines.Select(machine => InventoryText.Host(machine, string.Join(", ", RolesOf(machine))))
            )}}

            {{InventoryText.Volumes(point, renamed)}}distribution:
              name: {{cluster.Name}}
              # New node: the lost node whose settings, labels and taints it takes over.
              replaces: {{{string.Join(
                ", ",
                renamed.Select(machine => $"{YamlQuoting.Text(machine.Name)}: {YamlQuoting.Text(machine.Replaces!)}")
            )}}}

            """;
        var first = machines.Find(machine => RolesOf(machine).Contains(RoleNames.Etcd)) ?? machines[0];
        return new(
            text,
            machines,
            first.Address,
            [.. Notes(cluster, machines), .. InventoryText.DataNotes(point, machines)]
        );

        IReadOnlyList<string> RolesOf(NewMachine machine) =>
            NodeRoles.Of(
                machine.IsControlPlane,
                members.Count == 0
                    ? machine.IsControlPlane && cluster.Datastore == Datastore.Etcd
                    : members.Any(member => member.Address == machine.Address)
            );
    }

    // A machine keeps the node of its name. The others get a node with the same roles if there is one, and otherwise one of their kind.
    private static List<NewMachine> Match(
        DistributionCluster cluster,
        List<NewMachine> machines,
        Func<NewMachine, IReadOnlyList<string>> rolesOf
    )
    {
        Func<NewMachine, ClusterNode, bool>[] rules =
        [
            (machine, node) => machine.Name == node.Name,
            (machine, node) =>
                machine.Address == node.Address && NodeRoles.IsServer(rolesOf(machine)) == node.IsControlPlane,
            (machine, node) => rolesOf(machine).SequenceEqual(NodeRoles.Of(node)),
            (machine, node) => NodeRoles.IsServer(rolesOf(machine)) == node.IsControlPlane,
        ];
        return InventoryText.Match(cluster.Nodes, machines, node => node.Name, rules);
    }

    private static IEnumerable<string> Notes(DistributionCluster cluster, List<NewMachine> machines)
    {
        yield return $"Install {cluster.Name} {cluster.Version} on each machine, and do not start it.";
        foreach (var address in cluster.RegistrationAddresses)
        {
            yield return $"The old nodes joined through {address}. Point it at the new servers; the nodes of this inventory do not need it.";
        }

        if (
            cluster.Nodes.Select(node => node.Name).Except(machines.Select(machine => machine.Replaces)).ToList()
            is [_, ..] unmatched
        )
        {
            yield return $"No machine replaces {string.Join(", ", unmatched)}. The restore removes these nodes. List agents that have survived under --workers, so that they are reconnected.";
        }
    }
}
