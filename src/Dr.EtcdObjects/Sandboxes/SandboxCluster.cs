using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Sandboxes;
using Dr.Modules.Topology;
using Dr.Randomness;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.EtcdObjects.Sandboxes;

/// <summary>
/// An empty cluster in the sandbox: one etcd and one API server. It has no controllers, so it stores objects without acting on them.
/// </summary>
/// <param name="etcd">The path of the etcd binary.</param>
/// <param name="apiServer">The path of the kube-apiserver binary.</param>
public sealed class SandboxCluster(Sandbox sandbox, string etcd, string apiServer, IRandomSource random)
{
    private static readonly TimeSpan s_ready = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    private Inventory _servers = null!;

    /// <summary>Null if this machine lacks a program.</summary>
    public static SandboxCluster? Find(Sandbox sandbox, ProofOptions options, ProgramEnvironment environment) =>
        ProgramsOf(options, environment) is ({ } etcd, { } apiServer)
            ? new(sandbox, etcd, apiServer, environment.Random)
            : null;

    /// <summary>Null if this machine has the programs.</summary>
    public static DrException? FindObstacle(ProofOptions options, ProgramEnvironment environment) =>
        ProgramsOf(options, environment) switch
        {
            (null, _) => new(ErrorCode.Usage, "etcd is not installed on this machine", SandboxMembers.Hint),
            (_, null) => new(ErrorCode.Usage, "there is no kube-apiserver on this machine", SandboxApiServer.Hint),
            _ => null,
        };

    public async Task StartEtcdAsync(ClusterName name, CancellationToken cancellationToken)
    {
        _servers = SandboxMembers.Add(new Inventory(name, []), sandbox, null, random, count: 1);
        var member = new ServiceDefinition("etcd", sandbox.NewFolder("etcd"), Arguments(_servers.RequiredEtcd))
        {
            // Its data is not kept. A version without this setting ignores the variable, but would reject the flag.
            Environment = new Dictionary<string, string> { ["ETCD_UNSAFE_NO_FSYNC"] = "true" },
        };
        await sandbox.ServeAsync(
            member,
            async () =>
            {
                await PutAsync([], cancellationToken);
                return true;
            },
            SandboxMembers.Hint,
            cancellationToken
        );
    }

    /// <inheritdoc cref="SandboxMembers.PutAsync"/>
    public Task PutAsync(IEnumerable<(byte[] Key, byte[] Value)> values, CancellationToken cancellationToken) =>
        SandboxMembers.PutAsync(_servers.RequiredEtcd, values, sandbox.Clock, cancellationToken);

    /// <summary>Starts an API server that reads each object from etcd, so that it sees the keys that are put there.</summary>
    /// <param name="encryption">See <see cref="SandboxApiServer.EncryptionConfiguration"/>.</param>
    public Task<ApiClient> StartReaderAsync(string? encryption, CancellationToken cancellationToken) =>
        new SandboxApiServer(sandbox, apiServer, _servers)
        {
            EncryptionConfiguration = encryption,
            OnlyDecodes = true,
        }.StartAsync(cancellationToken);

    /// <summary>Starts both servers as the target of a restore.</summary>
    /// <returns>An inventory with a target for objects only.</returns>
    /// <exception cref="DrException">It does not start.</exception>
    public async Task<Inventory> StartAsync(ClusterName name, CancellationToken cancellationToken)
    {
        await StartEtcdAsync(name, cancellationToken);
        using var client = await new SandboxApiServer(sandbox, apiServer, _servers).StartAsync(cancellationToken);
        await AwaitReadyAsync(client, cancellationToken);
        return new Inventory(name, [])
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

    public static (string? Etcd, string? ApiServer) ProgramsOf(ProofOptions options, ProgramEnvironment environment)
    {
        var programs = new ServerPrograms(environment.Variable("PATH"));
        return (
            SandboxPrograms.FindServer(options, programs),
            programs.Find(options.FolderOf(Tool.ApiServerFolder), "kube-apiserver")
        );
    }

    // The server answers before it has created its default roles, and would then extend captured roles of the same name.
    private async Task AwaitReadyAsync(ApiClient client, CancellationToken cancellationToken)
    {
        var request = ApiRequest.Get("ask for readiness", ApiPath.Readiness) with { IsRepeatable = false };
        var poll = new Poll(sandbox.Clock, s_ready, s_pause);
        while (true)
        {
            try
            {
                await client.AnswerAsync(request, cancellationToken);
                return;
            }
            catch (ClusterException exception) when (exception.Status is not null && !poll.IsOver)
            {
                await poll.PauseAsync(cancellationToken);
            }
        }
    }

    private string[] Arguments(EtcdInventory inventory)
    {
        var member = inventory.Members[0];
        var tls = inventory.Tls!;
        var clients = EtcdPlanner.Text(member.ClientUrl);
        var peers = EtcdPlanner.Text(member.PeerUrl);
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
            // A single member need not wait for others, and must accept whatever the cluster's etcd has stored.
            "--heartbeat-interval=10",
            "--election-timeout=100",
            $"--quota-backend-bytes={64L << 30}",
            $"--max-request-bytes={32 << 20}",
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
