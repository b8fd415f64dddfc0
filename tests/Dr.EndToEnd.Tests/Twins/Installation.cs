using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Twins;

/// <summary>One application in one cluster. Its name is that of its namespace and its release, and is part of its cluster-scoped names.</summary>
/// <param name="queue">Null in the twin.</param>
internal sealed class Installation(ApiServer server, string name, string helmHome, CommandQueue? queue = null)
{
    private static readonly string s_sources = Path.Combine(Lab.Root, "tests", "Dr.EndToEnd.Tests", "Twins");

    // why: one poll is two dozen requests
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(300);

    // why: the garbage collector discovers a custom type within 30 s, and its watch may then be in a backoff of up to 60 s
    private static readonly TimeSpan s_deletionTimeout = TimeSpan.FromMinutes(3);

    // why: this is a hundred times what the garbage collector needs for a type that it watches
    private static readonly TimeSpan s_collectorTimeout = TimeSpan.FromSeconds(10);

    private readonly string _manifests = Directory.CreateDirectory(server.NewFile(name)).FullName;
    private readonly BasketOperator _operator = new(server, name);

    public static string Chart => Path.Combine(s_sources, "chart");

    public ApiServer Server => server;

    public string Name => name;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>The path of a manifest, in the version that was last applied.</summary>
    public string Manifest(string file) => Path.Combine(_manifests, file);

    public async Task InstallAsync()
    {
        await RenderAsync(version: 1);
        await KubectlAsync(["apply", "--server-side", "--validate=false", .. Files("namespace.yaml", "cluster.yaml")]);
        await RequireAsync(
            "the custom type is established",
            state =>
                !state.PendingWork.Any()
                && state.OfKind("CustomResourceDefinition").Any(definition => definition.HasCondition("Established"))
        );
        await DeployAsync("install", version: 1);
        await _operator.CreateAsync();
        await FinishJobAsync();
    }

    public async Task UpgradeAsync(int version)
    {
        await RenderAsync(version);
        await DeployAsync("upgrade", version);
        await _operator.ReconcileAsync(version);
    }

    public Task KubectlAsync(IEnumerable<string> arguments)
    {
        return queue?.RunAsync(RunAsync) ?? RunAsync();

        async Task RunAsync() =>
            (await server.KubectlAsync([$"--namespace={name}", .. arguments], Cancellation)).Succeeded();
    }

    public async Task HelmAsync(IEnumerable<string> arguments)
    {
        var result = await StockTools.RunAsync(
            Path.Combine(Lab.Root, "eng", "conda-tool.sh"),
            ["helm", $"--kubeconfig={server.Kubeconfig}", $"--namespace={name}", "--qps=200", .. arguments],
            environment: new Dictionary<string, string>
            {
                ["HELM_CACHE_HOME"] = helmHome,
                ["HELM_CONFIG_HOME"] = helmHome,
                ["HELM_DATA_HOME"] = helmHome,
                ["KUBECACHEDIR"] = helmHome,
                // why: a pruned record seconds before a mistake could not be told from the mistake
                ["HELM_MAX_HISTORY"] = "0",
            },
            cancellationToken: Cancellation
        );
        result.Succeeded();
    }

    /// <summary>Waits until nothing is terminating, and the garbage collector has finished.</summary>
    public async Task<ApplicationState> AwaitDeletionAsync()
    {
        static bool IsFinished(ApplicationState state) => !state.PendingDeletions.Any();
        static bool HasNoType(ApplicationState state) =>
            state.Objects.All(item => item.Kind != "CustomResourceDefinition" && !item.IsTerminating);

        if (HasNoType(await RequireAsync("the deletion ends", state => IsFinished(state) || HasNoType(state))))
        {
            // why: if a type is deleted before the garbage collector has discovered it, its dependents are never collected
            foreach (var item in (await PollAsync(IsFinished, s_collectorTimeout)).Garbage)
            {
                await server.DeleteAsync(item.Path);
            }
        }

        return await RequireAsync("the deletion ends", IsFinished);
    }

    /// <summary>Returns the first state that meets the condition, or the last one within the timeout.</summary>
    public async Task<ApplicationState> PollAsync(Func<ApplicationState, bool> condition, TimeSpan timeout)
    {
        var started = TimeProvider.System.GetTimestamp();
        var state = await ApplicationState.ReadAsync(server, name);
        while (!condition(state) && TimeProvider.System.GetElapsedTime(started) < timeout)
        {
            await Task.Delay(s_pollInterval, TimeProvider.System, Cancellation);
            state = await ApplicationState.ReadAsync(server, name);
        }

        return state;
    }

    private async Task<ApplicationState> RequireAsync(string what, Func<ApplicationState, bool> condition)
    {
        var state = await PollAsync(condition, s_deletionTimeout);
        return condition(state)
            ? state
            : throw new TimeoutException($"timed out in {name} until {what}: {string.Join(", ", state.PendingWork)}");
    }

    private async Task DeployAsync(string helmCommand, int version)
    {
        await HelmAsync([
            helmCommand,
            name,
            Chart,
            $"--set=version={version},site=production",
            "--disable-openapi-validation",
        ]);
        await KubectlAsync(["apply", "--validate=false", .. Files("client-side.yaml")]);
        await KubectlAsync([
            "apply",
            "--server-side",
            "--validate=false",
            .. Files("namespace.yaml", "cluster.yaml", "server-side.yaml"),
        ]);
    }

    private async Task FinishJobAsync()
    {
        const string Job = "Job/finished-job";
        var started = await RequireAsync("the Job has a pod", state => state.HasActivePod(state.Find(Job)!));
        var pod = started.PodsOf(started.Find(Job)!).Single();
        await server.PatchAsync($"{pod.Path}/status", "kubelet", """{"status": {"phase": "Succeeded"}}""");
        await RequireAsync("the Job is complete", state => state.Find(Job)!.IsFinishedJob);
    }

    private async Task RenderAsync(int version)
    {
        foreach (var template in Directory.GetFiles(Path.Combine(s_sources, "manifests")))
        {
            var text = (await File.ReadAllTextAsync(template, Cancellation))
                .Replace("$NAME", name, StringComparison.Ordinal)
                .Replace("$VERSION", $"{version}", StringComparison.Ordinal);
            await File.WriteAllTextAsync(Manifest(Path.GetFileName(template)), text, Cancellation);
        }
    }

    private IEnumerable<string> Files(params string[] files) => files.Select(file => $"--filename={Manifest(file)}");
}
