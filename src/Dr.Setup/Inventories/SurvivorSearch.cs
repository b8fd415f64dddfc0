using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.LiveCluster.Nodes;
using Dr.Recovery;
using Dr.Sources.Kubeadm.Model;

namespace Dr.Setup.Inventories;

/// <summary>Finds the captured workers that are still nodes, and that the user did not list.</summary>
internal sealed class SurvivorSearch(SshAccess ssh, TimeProvider clock)
{
    // The subject of the kubelet's certificate is its node. The key stays on the machine.
    private const string Script =
        "[ -e /etc/kubernetes/kubelet.conf ] && sed '/PRIVATE KEY/,/PRIVATE KEY/d' /var/lib/kubelet/pki/kubelet-client-current.pem";

    private static readonly TimeSpan s_connectTimeout = TimeSpan.FromSeconds(3);

    /// <returns>Empty while a captured control plane that is not listed still answers: its workers belong to a running cluster.</returns>
    public async Task<IReadOnlyList<NewMachine>> FindAsync(
        KubeadmCluster cluster,
        IReadOnlyList<NewMachine> listed,
        CancellationToken cancellationToken
    )
    {
        var others = cluster
            .Nodes.Where(node => node.Address is not null && listed.All(machine => machine.Address != node.Address))
            .ToList();
        var workers = others.FindAll(node => !node.IsControlPlane && listed.All(machine => machine.Name != node.Name));
        if (workers.Count == 0)
        {
            return [];
        }

        int[] ports =
        [
            .. new[] { ControlPlaneEndpoint.DefaultPort, ControlPlaneEndpoint.Parse(cluster.Endpoint).Port }.Distinct(),
        ];
        var planes = Task.WhenAll(
            others
                .Where(node => node.IsControlPlane)
                .SelectMany(_ => ports, (node, port) => IsListeningAsync(node.Address!, port, cancellationToken))
        );
        var found = await Task.WhenAll(workers.Select(node => FindAsync(node, cancellationToken)));
        return (await planes).Contains(true) ? [] : [.. found.OfType<NewMachine>()];
    }

    private async Task<NewMachine?> FindAsync(ClusterNode node, CancellationToken cancellationToken)
    {
        try
        {
            var host = HostSet.Reach(ssh, clock, node.Address);
            var result = await host.RunAsync(HostCommand.Shell(Script), cancellationToken);
            using var certificate = result.Succeeded ? X509Certificate2.CreateFromPem(result.Output) : null;
            return certificate?.GetNameInfo(X509NameType.SimpleName, forIssuer: false) == $"system:node:{node.Name}"
                ? new NewMachine(node.Name, node.Address!, IsControlPlane: false) { IsSurvivor = true }
                : null;
        }
        catch (Exception exception) when (exception is HostException or CryptographicException)
        {
            // The inventory's notes name each node that no machine replaces.
            return null;
        }
    }

    private async Task<bool> IsListeningAsync(string address, int port, CancellationToken cancellationToken)
    {
        using var client = new TcpClient();
        try
        {
            await client
                .ConnectAsync(address, port, cancellationToken)
                .AsTask()
                .WaitAsync(s_connectTimeout, clock, cancellationToken);
            return true;
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException)
        {
            return false;
        }
    }
}
