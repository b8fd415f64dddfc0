using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Sandboxes;
using Dr.Modules.Topology;
using Dr.Randomness;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Application.Proving;

/// <summary>
/// An empty cluster in the sandbox: one etcd and one API server. It has no controllers, so it stores objects without acting on them.
/// </summary>
/// <param name="etcd">The path of the etcd binary.</param>
/// <param name="apiServer">The path of the kube-apiserver binary.</param>
internal sealed class SandboxCluster(Sandbox sandbox, string etcd, string apiServer, IRandomSource random)
{
    private static readonly TimeSpan s_ready = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    /// <returns>An inventory with a target for objects only.</returns>
    /// <exception cref="DrException">It does not start.</exception>
    public async Task<Inventory> StartAsync(ClusterName name, CancellationToken cancellationToken)
    {
        var empty = new Inventory(name, []);
        var servers = SandboxMembers.Add(empty, sandbox, null, random, count: 1);
        var member = new ServiceDefinition("etcd", sandbox.NewFolder("etcd"), Arguments(servers.RequiredEtcd));
        await sandbox.Host.Services.StartAsync(member, cancellationToken);
        using var client = await new SandboxApiServer(sandbox, apiServer, servers).StartAsync(cancellationToken);
        await AwaitReadyAsync(client, cancellationToken);
        return empty with
        {
            Objects = new ObjectsInventory
            {
                Kubeconfig = client.Options.Kubeconfig,
                // Nothing runs here, so nothing needs to be suspended. The captured addresses belong to another network.
                CronJobs = CronJobMode.Keep,
                Volumes = VolumeMode.Keep,
                NodePorts = AddressRule.Cleared,
                ClusterIPs = AddressRule.Cleared,
                Rehearse = RehearsalMode.None,
            },
        };
    }

    // The server answers before it has created its default roles, and would then extend captured roles of the same name.
    private async Task AwaitReadyAsync(ApiClient client, CancellationToken cancellationToken)
    {
        var request = ApiRequest.Get("ask for readiness", ApiPath.Readiness) with { IsRepeatable = false };
        var startedAt = sandbox.Clock.GetTimestamp();
        while (true)
        {
            try
            {
                await client.AnswerAsync(request, cancellationToken);
                return;
            }
            catch (ClusterException exception)
                when (exception.Status is not null && sandbox.Clock.GetElapsedTime(startedAt) < s_ready)
            {
                await Task.Delay(s_pause, sandbox.Clock, cancellationToken);
            }
        }
    }

    private string[] Arguments(EtcdInventory inventory)
    {
        var (member, tls) = (inventory.Members[0], inventory.Tls!);
        var (clients, peers) = (EtcdPlanner.Text(member.ClientUrl), EtcdPlanner.Text(member.PeerUrl));
        return
        [
            etcd,
            $"--name={member.Name}",
            $"--data-dir={member.DataDirectory}",
            $"--listen-client-urls={clients}",
            $"--advertise-client-urls={clients}",
            $"--listen-peer-urls={peers}",
            $"--initial-advertise-peer-urls={peers}",
            $"--initial-cluster={member.Name}={peers}",
            "--client-cert-auth",
            $"--trusted-ca-file={tls.Ca}",
            $"--cert-file={tls.Certificate}",
            $"--key-file={tls.Key}",
            "--peer-client-cert-auth",
            $"--peer-trusted-ca-file={tls.Ca}",
            $"--peer-cert-file={tls.Certificate}",
            $"--peer-key-file={tls.Key}",
        ];
    }
}
