using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>The Helm release of <c>deploy/lab/kubeadm/gitea</c>, with Gitea on machine 1 and PostgreSQL on machine 2, and its client.</summary>
/// <param name="space">The name of the release and of its namespace.</param>
internal sealed class LabGitea(KubeadmSite site, string space = LabGitea.Name)
{
    public const string Name = "gitea";

    // They take longer than one interval of continuous protection.
    private const int IssuesBeforeDisaster = 25;

    private const string Deployment = "deployment/gitea";
    private const string Database = "statefulset/postgres";
    private const string CreateUser =
        "gitea admin user create --admin --username lab --password lab-gitea-password --email lab@lab.invalid";

    private static readonly string s_source = Path.Combine(Path.GetDirectoryName(Lab.KubeadmScript)!, "gitea");

    public static string Chart => Path.Combine(s_source, "chart");

    /// <summary>The machine through whose node port the client reaches Gitea.</summary>
    public int Node { get; set; } = 1;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string Url => $"http://{KubeadmSite.Addresses(Node)}:30300";

    private string ClientFolder => site.File("gitea-client");

    /// <summary>Adds machine 2 to the cluster of machine 1, and installs the release.</summary>
    public async Task InstallAsync(params string[] options)
    {
        await site.LabAsync("up", "2");
        await site.LabAsync("join", "2");
        await Task.WhenAll(site.LabAsync("load-image", "gitea", "1"), site.LabAsync("load-image", "postgres", "2"));
        await InstallEmptyAsync(options);
        await site.KubectlAsync("-n", space, "exec", Deployment, "--", "sh", "-c", CreateUser);
        Directory.CreateDirectory(ClientFolder);
        (await Client("setup").RunAsync(Cancellation)).AssertExitCode(0);
    }

    /// <summary>Installs the release, without a user, on machines that have its images.</summary>
    public async Task InstallEmptyAsync(params string[] options)
    {
        await site.HelmAsync(["install", space, Chart, "-n", space, "--create-namespace", .. options]);
        await WaitUntilServingAsync();
    }

    /// <summary>Whether its user can log in with the password.</summary>
    public async Task<bool> LogsInAsync()
    {
        await WaitUntilServingAsync();
        return (
                await site.TryAsync("exec", "curl", "-fsS", "-u", "lab:lab-gitea-password", $"{Url}/api/v1/user")
            ).ExitCode == 0;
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

    /// <summary>Opens issues before and during a disaster. Their titles start with <paramref name="name"/>.</summary>
    /// <returns>By title: when Gitea acknowledged each issue. Those that it had already are included, with the earliest time.</returns>
    public async Task<Dictionary<string, DateTimeOffset>> ReportUntilAsync(string name, Func<Task> disaster)
    {
        var record = Path.Combine(ClientFolder, $"{name}.issues");
        var issues = (await ListIssuesAsync()).ToDictionary(title => title, _ => DateTimeOffset.MinValue);
        using var writer = RunningProgram.Start(Client("report", name));
        await Waiting.UntilAsync(
            $"Gitea has acknowledged {IssuesBeforeDisaster} issues",
            Waiting.WaitTimeout,
            _ => Task.FromResult(File.Exists(record) && File.ReadAllLines(record).Length >= IssuesBeforeDisaster),
            Cancellation
        );
        await disaster();
        await writer.KillAsync(Cancellation);
        foreach (var words in File.ReadLines(record).Select(line => line.Split(' ')))
        {
            issues[words[0]] = DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(words[1], provider: null));
        }

        return issues;
    }

    public async Task<string[]> ListIssuesAsync()
    {
        await WaitUntilServingAsync();
        return (await Client("issues").RunAsync(Cancellation)).AssertExitCode(0).Output.Trim().Split(' ');
    }

    public Task<string> QueryAsync(string sql) =>
        site.KubectlAsync("-n", space, "exec", Database, "-c", "postgres", "--", "psql", "-U", Name, "-Atc", sql);

    /// <summary>Waits until the stored log of its database continues a backup, and reaches the present.</summary>
    public Task AwaitFollowedAsync() => site.AwaitCoveredAsync($"{space}/postgres:/pgdata");

    /// <summary>Scales both workloads to zero, and waits until their pods are gone.</summary>
    public async Task StopAsync()
    {
        await site.KubectlAsync("-n", space, "scale", Deployment, Database, "--replicas=0");
        await site.KubectlAsync("-n", space, "wait", "--for=delete", "pods", "--all", "--timeout=5m");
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
        await site.HelmAsync("upgrade", space, Chart, "-n", space, "--reuse-values", "--set", values, "--wait");
        await WaitUntilServingAsync();
    }

    /// <summary>Creates a repository with a commit, and an attachment.</summary>
    public async Task AddAsync(string name) => (await Client("add", name).RunAsync(Cancellation)).AssertExitCode(0);

    /// <summary>The names of all repositories, commits and attachments. Asserts that Gitea serves each of them now.</summary>
    public async Task<string[]> ListAsync() =>
        (await Client("list").RunAsync(Cancellation)).AssertExitCode(0).Output.Trim().Split(' ');

    /// <summary>The objects of the namespace, with their data, the status of Helm's records and the version of the pods.</summary>
    public async Task<string[]> ListObjectsAsync()
    {
        const string Types = "configmaps,secrets,pvc,services,deployments,statefulsets";
        const string Line =
            """{.kind}/{.metadata.name} {.metadata.labels.status}{.spec.template.metadata.labels.version} {.data}{"\n"}""";
        var objects = await site.KubectlAsync(
            "-n",
            space,
            "get",
            Types,
            "-o",
            $"jsonpath={{range .items[*]}}{Line}{{end}}"
        );
        return objects.Split('\n');
    }

    /// <summary>All contents and objects except the issues, once Gitea serves.</summary>
    public async Task<string[]> ReadStateAsync()
    {
        await WaitUntilServingAsync();
        return [.. await ListAsync(), .. await ListObjectsAsync()];
    }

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
        await site.PrintLogAsync(space, Deployment);
        await site.PrintLogAsync(space, Database);
    }

    private Task<string> WaitUntilServingAsync() =>
        site.EventuallyAsync("exec", "curl", "-fsS", "--max-time", "3", $"{Url}/api/healthz");

    private ProgramCall Client(params string[] arguments) =>
        new(Path.Combine(s_source, "client.py"), ClientFolder, [Url, .. arguments])
        {
            Prefix = [Lab.KubeadmScript, "exec"],
            Environment = new Dictionary<string, string> { ["DR_LAB"] = site.Environment["DR_LAB"] },
        };
}
