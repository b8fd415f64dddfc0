using System.Net;
using System.Net.Sockets;
using Dr.Distributions.Model;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Opening;
using Dr.Recovery;
using Dr.Sources.Kubeadm.Model;

namespace Dr.Setup.Inventories;

/// <summary>Writes the inventory for a Kubernetes or etcd cluster from a point and the addresses of the new machines.</summary>
/// <param name="ssh">The user and sudo for all machines.</param>
public sealed class InventoryGenerator(SshAccess ssh, TimeProvider clock)
{
    /// <param name="controlPlanes">Each as <c>ADDRESS</c> or <c>NAME=ADDRESS</c>; without a name the machine is asked for it. The same for <paramref name="workers"/>.</param>
    /// <param name="etcd">The machines of an external etcd, which may also be nodes.</param>
    /// <exception cref="DrException">The point is not of such a kubeadm cluster, or a machine does not answer.</exception>
    public async Task<GeneratedInventory> GenerateAsync(
        RecoveryPoint point,
        PointReader reader,
        IReadOnlyList<string> controlPlanes,
        IReadOnlyList<string> workers,
        IReadOnlyList<string> etcd,
        CancellationToken cancellationToken
    )
    {
        if (point.Sources.Contains(RestoreParts.Distribution))
        {
            var captured = await DistributionCluster.OpenAsync(new(point, reader), cancellationToken);
            return captured.FindUnsupported() is { } refusal
                ? throw refusal
                : DistributionInventoryText.Of(
                    point,
                    captured,
                    await IdentifyAsync(controlPlanes, workers, cancellationToken),
                    await IdentifyAsync([], etcd, cancellationToken),
                    ssh
                );
        }

        if (!point.Sources.Contains(RestoreParts.Kubeadm))
        {
            throw new DrException(
                ErrorCode.Usage,
                $"point {point.Id} holds no control plane of kubeadm, RKE2 or k3s",
                "name the machines of its etcd members with --etcd, or write the inventory by hand: docs/reference/inventory.md"
            );
        }

        var cluster = await KubeadmMaterial.OpenClusterAsync(point, reader, cancellationToken);
        if (cluster.DataDirectory is null != etcd.Count > 0)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"the cluster of {point.Id} has {(etcd.Count > 0 ? "a stacked" : "an external")} etcd",
                etcd.Count > 0
                    ? "leave out --etcd: each control plane gets a member"
                    : "name the machines of its members with --etcd; they may be the control planes"
            );
        }

        var nodes = await IdentifyAsync(controlPlanes, workers, cancellationToken);
        nodes = [.. nodes, .. await new SurvivorSearch(ssh, clock).FindAsync(cluster, nodes, cancellationToken)];
        var members = (await IdentifyAsync([], etcd, cancellationToken)).Select(member =>
            Array.Find(nodes, node => node.Address == member.Address) ?? member with { IsEtcdOnly = true }
        );
        return InventoryText.Of(point, cluster, nodes, [.. members], ssh);
    }

    /// <summary>For members that run as systemd units.</summary>
    /// <exception cref="DrException">The point holds no etcd, or a machine does not answer.</exception>
    public async Task<GeneratedInventory> GenerateEtcdAsync(
        RecoveryPoint point,
        IReadOnlyList<string> members,
        CancellationToken cancellationToken
    ) => EtcdInventoryText.Of(point, await IdentifyAsync([], members, cancellationToken), ssh);

    private async Task<NewMachine[]> IdentifyAsync(
        IReadOnlyList<string> controlPlanes,
        IReadOnlyList<string> others,
        CancellationToken cancellationToken
    )
    {
        var machines = await Task.WhenAll(
            controlPlanes
                .Select(text => IdentifyAsync(text, true, cancellationToken))
                .Concat(others.Select(text => IdentifyAsync(text, false, cancellationToken)))
        );
        var twice = machines
            .SelectMany(machine => new[] { machine.Name, machine.Address }.Distinct())
            .GroupBy(text => text)
            .FirstOrDefault(same => same.Count() > 1);
        return twice is null
            ? machines
            : throw new DrException(
                ErrorCode.Usage,
                $"{twice.Count()} of the machines have the name or address {twice.Key}",
                "list each machine once; write NAME=ADDRESS to choose the name of a node"
            );
    }

    private async Task<NewMachine> IdentifyAsync(string text, bool isControlPlane, CancellationToken cancellationToken)
    {
        var (name, target) = text.Split('=', 2, StringSplitOptions.TrimEntries) is [var left, var right]
            ? (left, right)
            : (null, text);
        var address = await ResolveAsync(target, cancellationToken);
        name ??= await HostSet
            .Reach(ssh, clock, target)
            .RequireAsync("read the host name", new HostCommand(["uname", "-n"]), cancellationToken);
        // kubeadm names a node after the host name, in lower case.
        return new NewMachine(name.Trim().ToLowerInvariant(), address, isControlPlane)
        {
            SshAddress = target == address ? null : target,
        };
    }

    private static async Task<string> ResolveAsync(string target, CancellationToken cancellationToken)
    {
        var reason = "it is neither an IP address nor a host name";
        try
        {
            // why compared: .NET also accepts short forms such as 10.0.1, which are typing errors here
            if (
                IPAddress.TryParse(target, out var literal)
                    ? $"{literal}" == target || target.Contains(':')
                    : Uri.CheckHostName(target) == UriHostNameType.Dns
            )
            {
                return $"{literal ?? (await Dns.GetHostAddressesAsync(target, cancellationToken)).OrderBy(candidate => candidate.AddressFamily).First()}";
            }
        }
        catch (SocketException exception)
        {
            reason = exception.Message;
        }

        throw new DrException(
            ErrorCode.Usage,
            $"cannot use the machine '{target}': {reason}",
            "give the IP address of the machine"
        );
    }
}

/// <summary>A machine of the new cluster.</summary>
public sealed record NewMachine(string Name, string Address, bool IsControlPlane)
{
    /// <summary>The name that SSH uses, if the user gave one instead of an address.</summary>
    public string? SshAddress { get; init; }

    /// <summary>The captured node whose place it takes; null for an additional machine.</summary>
    public string? Replaces { get; init; }

    /// <summary>Whether it is a captured worker that Dr found running.</summary>
    public bool IsSurvivor { get; init; }

    /// <summary>Whether it runs a member of a cluster's external etcd, and is not a node.</summary>
    public bool IsEtcdOnly { get; init; }
}

/// <param name="Text">The content of the file.</param>
/// <param name="Endpoint">The control-plane endpoint of the new cluster, or the client URLs of its etcd members.</param>
/// <param name="Notes">What the user must do or know before the restore.</param>
public sealed record GeneratedInventory(
    string Text,
    IReadOnlyList<NewMachine> Machines,
    string Endpoint,
    IReadOnlyList<string> Notes
);
