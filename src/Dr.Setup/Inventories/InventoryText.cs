using Dr.Infrastructure.Wording;
using Dr.LiveCluster.Nodes;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubeadm.Model;
using Dr.Sources.Volumes.Format;
using static Dr.Application.Configuration.YamlQuoting;

namespace Dr.Setup.Inventories;

/// <summary>Matches new machines with captured nodes, chooses the endpoint, and writes the inventory. Pure.</summary>
internal static class InventoryText
{
    public static GeneratedInventory Of(
        RecoveryPoint point,
        KubeadmCluster cluster,
        IReadOnlyList<NewMachine> machines,
        IReadOnlyList<NewMachine> members,
        SshAccess ssh
    )
    {
        var etcd = members.Count == 0 ? null : EtcdInventoryText.Section(point, members, cluster);
        var others = (etcd?.Machines ?? [])
            .ExceptBy(machines.Select(machine => machine.Address), member => member.Address)
            .ToList();
        machines = Match(cluster.Nodes, machines);
        var endpoint = EndpointFor(cluster, machines);
        var renamed = machines.Where(machine => machine.Replaces is not null && machine.Replaces != machine.Name);
        var text = $$"""
            {{Header(point, "docs/guides/rebuild-kubeadm.md and docs/reference/inventory.md", ssh)}}
            # The name of a host becomes the name of its node.
            hosts:
            {{string.Join('\n', machines.Concat(others).Select(machine => Host(machine, Roles(machine))))}}

            {{(etcd is null ? "" : $"{etcd.Text}\n")}}{{Volumes(point, renamed)}}kubeadm:
              # Every node must reach the control planes at this address.
              endpoint: {{Text($"{endpoint}")}}
              {{(etcd is null ? $"dataDirectory: {Text(cluster.DataDirectory!)}" : "externalEtcd: true")}}
              # New node: the lost node whose labels and taints it takes over.
              replaces: {{{string.Join(
                ", ",
                renamed.Select(machine => $"{Text(machine.Name)}: {Text(machine.Replaces!)}")
            )}}}
              # Static pods besides kubeadm's own. They are restored unchanged.
              staticPods: {{List(cluster.StaticPods)}}

            """;
        return new GeneratedInventory(
            text,
            [.. machines, .. others],
            $"{endpoint}",
            [.. Notes(cluster, machines, endpoint).Concat(DataNotes(point, machines)), .. etcd?.Notes ?? []]
        );

        string Roles(NewMachine machine) =>
            machine.IsEtcdOnly
                ? RoleNames.Etcd
                : (machine.IsControlPlane ? RoleNames.Master : RoleNames.Worker)
                    + (
                        (
                            etcd is null
                                ? machine.IsControlPlane
                                : members.Any(member => member.Address == machine.Address)
                        )
                            ? $", {RoleNames.Etcd}"
                            : ""
                    );
    }

    /// <param name="pages">Those that describe the keys of the file.</param>
    internal static string Header(RecoveryPoint point, string pages, SshAccess ssh) =>
        $"""
            # The machines for the cluster {point.Cluster}, written from the point {point.Id}.
            # All keys: {pages}
            cluster: {Text($"{point.Cluster}")}
            # The lowest hardware profile. small, medium and large refuse weaker machines: deploy/hardware/README.md
            hardware: poc
            defaults:
              kind: ssh
              ssh: {Ssh(ssh)}
            """;

    /// <summary>Gives each machine a captured node of the same role: first by name, then by address, then in order.</summary>
    internal static IReadOnlyList<NewMachine> Match(
        IReadOnlyList<ClusterNode> nodes,
        IReadOnlyList<NewMachine> machines
    ) => Match([.. nodes.Select(node => (node.Name, node.Address, node.IsControlPlane))], machines);

    internal static IReadOnlyList<NewMachine> Match(
        IReadOnlyList<(string Name, string? Address, bool IsControlPlane)> nodes,
        IReadOnlyList<NewMachine> machines
    )
    {
        Func<NewMachine, (string Name, string? Address, bool IsControlPlane), bool>[] rules =
        [
            (machine, node) => machine.Name == node.Name,
            (machine, node) => machine.Address == node.Address && machine.IsControlPlane == node.IsControlPlane,
            (machine, node) => machine.IsControlPlane == node.IsControlPlane,
        ];
        return Match(nodes, machines, node => node.Name, rules);
    }

    /// <summary>Applies each rule in turn to the machines and nodes that are still unmatched.</summary>
    internal static List<NewMachine> Match<TNode>(
        IReadOnlyList<TNode> nodes,
        IReadOnlyList<NewMachine> machines,
        Func<TNode, string> nameOf,
        IReadOnlyList<Func<NewMachine, TNode, bool>> rules
    )
    {
        var free = nodes.ToList();
        var matched = machines.ToArray();
        foreach (var rule in rules)
        {
            foreach (var (index, machine) in matched.Index().Where(entry => entry.Item.Replaces is null))
            {
                if (free.FindIndex(node => rule(machine, node)) is >= 0 and var found)
                {
                    matched[index] = machine with { Replaces = nameOf(free[found]) };
                    free.RemoveAt(found);
                }
            }
        }

        return [.. matched];
    }

    /// <summary>The captured endpoint, unless it was the address of a machine that is no longer a control plane.</summary>
    internal static ControlPlaneEndpoint EndpointFor(KubeadmCluster cluster, IReadOnlyList<NewMachine> machines)
    {
        var old = ControlPlaneEndpoint.Parse(cluster.Endpoint);
        var planes = machines.Where(machine => machine.IsControlPlane).ToList();
        var wasMachine =
            cluster.Nodes.Any(node => node.Address == old.Host || node.Name == old.Host)
            || cluster.ClusterConfiguration["controlPlaneEndpoint"] is null;
        return wasMachine && !planes.Exists(plane => plane.Address == old.Host || plane.Name == old.Host)
            ? old with
            {
                Host = planes[0].Address,
            }
            : old;
    }

    internal static string Volumes(RecoveryPoint point, IEnumerable<NewMachine> renamed) =>
        point.Sources.Concat(point.Missing).Contains(VolumesFacts.Source)
            ? $$"""
                volumes:
                  # Lost node: the new node that gets its volumes. docs/guides/restore-volumes.md
                  nodes: {{{string.Join(
                    ", ",
                    renamed.Select(machine => $"{Text(machine.Replaces!)}: {Text(machine.Name)}")
                )}}}
                {{StorageClasses(point)}}

                """
            : "";

    private static string StorageClasses(RecoveryPoint point) =>
        MountedClasses(point) is [_, ..] classes
            ? $"""
                  # Put each of these storage classes into one of the two lists:
                {string.Join('\n', classes.Select(description => $"  #   {description}"))}
                  refill: []      # the storage is lost: new volumes get the files of the point
                  reattach: []    # the storage has survived, and is left as it is

                """
            : "";

    private static List<string> MountedClasses(RecoveryPoint point) =>
        [
            .. from snapshot in VolumesFacts.Of(point.Manifest).Snapshots
            where snapshot.MountedType is not null && !snapshot.IsUnbound()
            group snapshot by snapshot.StorageClass ?? PlannedClaim.NoClass into same
            select $"{same.Key}: {HumanText.Count(same.Count(), "volume")}, {HumanText.Size(same.Sum(snapshot => snapshot.Bytes))}, {same.First().MountedType}",
        ];

    internal static string Host(NewMachine machine, string roles) =>
        $"  - {{name: {Text(machine.Name)}, address: {Text(machine.Address)}, roles: [{roles}]"
        + (machine.SshAddress is { } name ? $", ssh: {{address: {Text(name)}}}}}" : "}");

    private static IEnumerable<string> Notes(
        KubeadmCluster cluster,
        IReadOnlyList<NewMachine> machines,
        ControlPlaneEndpoint endpoint
    )
    {
        var planes = machines.Where(machine => machine.IsControlPlane).Select(machine => machine.Address).ToList();
        if ($"{endpoint}" != cluster.Endpoint)
        {
            yield return $"The control-plane endpoint changes from {cluster.Endpoint} to {endpoint}. Existing kubeconfigs need the new address.";
        }
        else if (!planes.Contains(endpoint.Host))
        {
            yield return $"Before the restore, point the control-plane endpoint {endpoint} at {string.Join(", ", planes)}: change its DNS record, load balancer or virtual IP.";
        }

        if (planes.Count % 2 == 0 && cluster.DataDirectory is not null)
        {
            yield return $"etcd with {planes.Count} members tolerates no more failures than with {planes.Count - 1}. Prefer an odd number of control planes.";
        }

        if (machines.Where(machine => machine.IsSurvivor).Select(machine => machine.Name).ToList() is [_, ..] survivors)
        {
            yield return $"These workers are still running, and the restore reconnects them: {string.Join(", ", survivors)}. For a rehearsal, remove them from the inventory.";
        }

        var unmatched = cluster
            .Nodes.Select(node => node.Name)
            .Except(machines.Select(machine => machine.Replaces))
            .ToList();
        if (unmatched.Count > 0)
        {
            yield return $"No machine replaces {string.Join(", ", unmatched)}. The restore removes these nodes, except workers that are still running.";
        }

        if (cluster.StaticPods.Count > 0)
        {
            yield return $"These static pods are restored unchanged, with any old addresses in them: {string.Join(", ", cluster.StaticPods)}.";
        }

        var unread = machines.Where(machine =>
            !machine.IsSurvivor && machine.Replaces is { } old && cluster.Node(old)?.Kubelet is null
        );
        if (unread.Select(machine => machine.Replaces).ToList() is [_, ..] names)
        {
            yield return $"The point lacks the own settings and files of {string.Join(", ", names)}. New machines get the cluster's defaults instead.";
        }
    }

    internal static IEnumerable<string> DataNotes(RecoveryPoint point, IReadOnlyList<NewMachine> machines)
    {
        foreach (var description in MountedClasses(point))
        {
            yield return $"Decide before the restore: list this storage class under `volumes.refill` if it is lost, or `volumes.reattach` if it has survived. {description}.";
        }

        foreach (
            var volumes in VolumesFacts
                .Of(point.Manifest)
                .Snapshots.Where(snapshot => snapshot.MountedType is null)
                .GroupBy(snapshot => snapshot.Node)
        )
        {
            var subject =
                $"The volumes of {volumes.Key} ({volumes.Count()}, {HumanText.Size(volumes.Sum(snapshot => snapshot.Bytes))})";
            yield return machines.FirstOrDefault(machine => machine.Replaces == volumes.Key) is { } target
                ? $"{subject} are restored onto {target.Name}."
                : $"{subject} are not restored. If that node is lost, name its replacement under `volumes.nodes`.";
        }

        if (point.Sources.Contains(RestoreParts.MySql))
        {
            yield return "The point also holds a database. To restore it, add `mysql:` to the inventory.";
        }
    }
}
