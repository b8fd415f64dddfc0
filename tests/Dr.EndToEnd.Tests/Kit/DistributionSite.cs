using System.Text;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing.Runbooks;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>A cluster of the kubeadm lab in the file layout of RKE2 or k3s. See <c>tests/layouts</c>.</summary>
internal sealed class DistributionSite(string name) : IAsyncDisposable
{
    private static readonly string s_layouts = Path.GetFullPath(
        "../../../tests/layouts",
        Path.GetDirectoryName(Lab.KubeadmScript)!
    );

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public KubeadmSite Site { get; } = new() { HasApiServer = true };

    /// <summary>Machine 1 is the server, with encrypted Secrets. Machine 6 is an agent.</summary>
    public async Task CreateAsync()
    {
        await Site.CreateAsync("1", "--encrypt");
        await Site.LabAsync("up", "6");
        await Site.LabAsync("join", "6");
        await LayoutAsync("convert", "6");
        await Site.KubectlAsync("create", "namespace", "shop");
        await Site.KubectlAsync("-n", "shop", "create", "secret", "generic", "db", "--from-literal=password=hunter2");
        await Site.KubectlAsync("-n", "shop", "create", "configmap", "settings", "--from-literal=mode=point");
        await Site.KubectlAsync("wait", "node/node6", "--for=condition=Ready", "--timeout=120s");
    }

    /// <summary>Writes every change of the cluster into the server's <c>state.db</c>.</summary>
    public async Task<RunningProgram> FollowInSqliteAsync()
    {
        var root = $"{Lab.Labs}/{Site.Environment["DR_LAB"]}/node1/root";
        var (tls, database) = ($"{root}/etc/kubernetes/pki/etcd", $"{root}/var/lib/rancher/k3s/server/db/state.db");
        var follower = RunningProgram.Start(
            Site.Call("dr-restore") with
            {
                Program = "python3",
                Arguments =
                [
                    $"{s_layouts}/kine.py",
                    "follow",
                    database,
                    $"{EtcdVersion.V35.Folder}/etcdctl",
                    "--endpoints=https://10.78.0.11:2379",
                    $"--cacert={tls}/ca.crt",
                    $"--cert={tls}/server.crt",
                    $"--key={tls}/server.key",
                ],
            }
        );
        await Waiting.UntilAsync(
            "the database has rows",
            Waiting.WaitTimeout,
            _ => Task.FromResult(File.Exists(database) && new FileInfo(database).Length > 100_000),
            Cancellation
        );
        return follower;
    }

    /// <summary>Deletes the namespace shop, restores it, and reads its Secret.</summary>
    public async Task AssertNamespaceReturnsAsync()
    {
        await Site.KubectlAsync("delete", "namespace", "shop");
        (await Site.RunAsync("dr-restore restore namespace/shop --kubeconfig admin.conf --yes")).AssertExitCode(0);
        await AssertShopAsync();
    }

    public async Task AssertShopAsync()
    {
        var password = await Site.KubectlAsync("-n", "shop", "get", "secret", "db", "-o", "jsonpath={.data.password}");
        Assert.Equal("hunter2", Encoding.UTF8.GetString(Convert.FromBase64String(password)));
        Assert.Equal(
            "point",
            await Site.KubectlAsync("-n", "shop", "get", "configmap", "settings", "-o", "jsonpath={.data.mode}")
        );
    }

    /// <summary>Wipes all machines, and boots empty ones on which the distribution is installed.</summary>
    public async Task LoseAsync(int[] servers, int[] agents)
    {
        await Site.LoseAsync([.. servers, .. agents]);
        foreach (var machine in servers.Concat(agents))
        {
            await LayoutAsync("install", $"{machine}", servers.Contains(machine) ? "server" : "agent");
        }
    }

    public async Task LayoutAsync(params string[] arguments) =>
        (
            await new ProgramCall($"{s_layouts}/layout.sh", Site.Folder, [name, Site.Folder, .. arguments])
            {
                Environment = new Dictionary<string, string> { ["DR_LAB"] = Site.Environment["DR_LAB"] },
            }.RunAsync(Cancellation)
        ).AssertExitCode(0);

    public Task<string> ReadAsync(int machine, string path) => Site.LabAsync("ssh", $"{machine}", $"cat {path}");

    /// <summary>Follows the runbook, and lets <paramref name="start"/> do what the printed commands would.</summary>
    public async Task FollowAsync(string page, int[] servers, int[] agents, Func<Task> start)
    {
        var steps = RunbookPage.Read(Path.Combine(Workstation.Pages, $"{page}.md")).Steps;
        var variables = Site.Environment;
        (variables["SERVERS"], variables["AGENTS"]) = (KubeadmSite.Addresses(servers), KubeadmSite.Addresses(agents));
        using (var shell = new PageShell(Site.Folder, variables))
        {
            await PageRun.FollowAsync(page, [.. steps.SkipLast(1)], shell, Cancellation);
        }

        await start();
        variables["RUN"] = Site.NewestRun;
        using var later = new PageShell(Site.Folder, variables);
        await PageRun.FollowAsync(page, [steps[^1]], later, Cancellation);
    }

    public ValueTask DisposeAsync() => Site.DisposeAsync();
}
