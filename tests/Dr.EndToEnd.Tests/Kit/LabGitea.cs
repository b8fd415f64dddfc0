using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>The Helm release of <c>deploy/lab/kubeadm/gitea</c>, with Gitea on machine 1 and PostgreSQL on machine 2, and its client.</summary>
internal sealed class LabGitea(KubeadmSite site)
{
    /// <summary>The name of the release and of its namespace.</summary>
    public const string Name = "gitea";

    private const string Deployment = "deployment/gitea";
    private const string Database = "statefulset/postgres";
    private const string CreateUser =
        "gitea admin user create --admin --username lab --password lab-gitea-password --email lab@lab.invalid";

    private static readonly string s_source = Path.Combine(Path.GetDirectoryName(Lab.KubeadmScript)!, "gitea");
    private static readonly string s_url = $"http://{KubeadmSite.Addresses(1)}:30300";

    public static string Chart => Path.Combine(s_source, "chart");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string ClientFolder => site.File("gitea-client");

    /// <summary>Adds machine 2 to the cluster of machine 1, and installs the release.</summary>
    public async Task InstallAsync(params string[] options)
    {
        await site.LabAsync("up", "2");
        await site.LabAsync("join", "2");
        await Task.WhenAll(site.LabAsync("load-image", "gitea", "1"), site.LabAsync("load-image", "postgres", "2"));
        await site.HelmAsync(["install", Name, Chart, "-n", Name, "--create-namespace", .. options]);
        await WaitUntilServingAsync();
        await site.KubectlAsync("-n", Name, "exec", Deployment, "--", "sh", "-c", CreateUser);
        Directory.CreateDirectory(ClientFolder);
        (await Client("setup").RunAsync(Cancellation)).AssertExitCode(0);
    }

    /// <summary>Runs the writer during <paramref name="action"/>, and asserts that Gitea acknowledged every operation.</summary>
    /// <returns>The operations per second.</returns>
    public async Task<double> WriteDuringAsync(Func<Task> action)
    {
        using var writer = RunningProgram.Start(Client("write"));
        await action();
        await File.WriteAllTextAsync(Path.Combine(ClientFolder, "stop"), "", Cancellation);
        return (double)(await writer.EndAsync(Cancellation)).AssertExitCode(0).Json["perSecond"]!;
    }

    /// <summary>Opens issues for some time, and during a disaster.</summary>
    /// <returns>By title: how long before the disaster began Gitea acknowledged the issue.</returns>
    public async Task<Dictionary<string, TimeSpan>> ReportUntilAsync(string name, Func<Task> disaster)
    {
        using var writer = RunningProgram.Start(Client("report", name));
        await Task.Delay(TimeSpan.FromSeconds(25), TimeProvider.System, Cancellation);
        var began = TimeProvider.System.GetUtcNow();
        await disaster();
        var lines = (await writer.KillAsync(Cancellation)).Output.Trim().Split('\n').Select(line => line.Split(' '));
        return lines.ToDictionary(
            words => words[0],
            words => began - DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(words[1], provider: null))
        );
    }

    public async Task<string[]> ListIssuesAsync()
    {
        await WaitUntilServingAsync();
        return (await Client("issues").RunAsync(Cancellation)).AssertExitCode(0).Output.Trim().Split(' ');
    }

    public Task<string> QueryAsync(string sql) =>
        site.KubectlAsync("-n", Name, "exec", Database, "-c", "postgres", "--", "psql", "-U", Name, "-Atc", sql);

    /// <summary>Waits until the stored log of its database continues a backup, and reaches the present.</summary>
    public Task AwaitFollowedAsync() => site.AwaitCoveredAsync("gitea/postgres:/pgdata");

    /// <summary>Scales both workloads to zero, and waits until their pods are gone.</summary>
    public async Task StopAsync()
    {
        await site.KubectlAsync("-n", Name, "scale", Deployment, Database, "--replicas=0");
        await site.KubectlAsync("-n", Name, "wait", "--for=delete", "pods", "--all", "--timeout=5m");
    }

    /// <summary>Clones every repository, downloads every attachment, and compares them with the writer's journal.</summary>
    public async Task AssertHasStateOfAsync(DateTimeOffset moment)
    {
        await WaitUntilServingAsync();
        var check = (await Client("check", $"{moment:O}").RunAsync(Cancellation)).AssertExitCode(0);
        TestContext.Current.TestOutputHelper?.WriteLine($"Gitea at {moment:O}: {check.Output.Trim()}");
    }

    public async Task UpgradeAsync(string values)
    {
        await site.HelmAsync("upgrade", Name, Chart, "-n", Name, "--reuse-values", "--set", values, "--wait");
        await WaitUntilServingAsync();
    }

    /// <summary>Creates a repository with a commit, and an attachment.</summary>
    public async Task AddAsync(string name) => (await Client("add", name).RunAsync(Cancellation)).AssertExitCode(0);

    /// <summary>The names of all repositories, commits and attachments. Asserts that Gitea serves each of them now.</summary>
    public async Task<string[]> ListAsync() =>
        (await Client("list").RunAsync(Cancellation)).AssertExitCode(0).Output.Trim().Split(' ');

    /// <summary>What the pods of both nodes have run since the last call, in order and without repetitions. Needs the value <c>witness</c>.</summary>
    public async Task<List<string>> TakeVersionsAsync()
    {
        const string Take = "cat /var/log/versions && : >/var/log/versions";
        var logs = await Task.WhenAll(site.LabAsync("ssh", "1", Take), site.LabAsync("ssh", "2", Take));
        var versions = logs.SelectMany(log => log.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            .Order(StringComparer.Ordinal)
            .Select(line => line.Split(' ', 2)[1])
            .ToList();
        return [.. versions.Where((version, index) => index == 0 || version != versions[index - 1])];
    }

    public async Task PrintLogsAsync()
    {
        await site.PrintLogAsync(Name, Deployment);
        await site.PrintLogAsync(Name, Database);
    }

    private Task<string> WaitUntilServingAsync() =>
        site.EventuallyAsync("exec", "curl", "-fsS", "--max-time", "3", $"{s_url}/api/healthz");

    private ProgramCall Client(params string[] arguments) =>
        new(Path.Combine(s_source, "client.py"), ClientFolder, [s_url, .. arguments])
        {
            Prefix = [Lab.KubeadmScript, "exec"],
            Environment = new Dictionary<string, string> { ["DR_LAB"] = site.Environment["DR_LAB"] },
        };
}
