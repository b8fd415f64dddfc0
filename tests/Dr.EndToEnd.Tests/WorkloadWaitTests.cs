using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The wait at the end of <c>restore</c>, with a real API server. The tests write the status of pods, as a kubelet would.</summary>
[Slow]
[Collection(Lanes.Objects)]
public sealed class WorkloadWaitTests : IAsyncDisposable
{
    private const string Node = "{apiVersion: v1, kind: Node, metadata: {name: node1}}";
    private const string Leak = "correct-horse-battery";
    private const string Ready = """{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]}""";
    private const string NotReady = """ "conditions":[{"type":"Ready","status":"False"}] """;

    private const string Crashing = $$$"""
        { {{{NotReady}}}, "containerStatuses":[{"name":"main","state":{"waiting":{"reason":"CrashLoopBackOff","message":"{{{Leak}}}"}},
          "lastState":{"terminated":{"exitCode":137,"reason":"OOMKilled","message":"{{{Leak}}}"}} }]}
        """;

    private static readonly string[] s_controllers =
    [
        "deployment",
        "replicaset",
        "statefulset",
        "daemonset",
        "garbagecollector",
    ];

    private ApiServer _server = null!;
    private ObjectStage _objects = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_workload_that_is_not_ready_is_a_row_with_its_reason()
    {
        await StartAsync(
            s_controllers,
            Node,
            Workload("Deployment", "good"),
            Workload("Deployment", "idle", "replicas: 0,"),
            Workload("Deployment", "crash"),
            Workload("Deployment", "refused", pod: "serviceAccountName: missing,"),
            Workload("StatefulSet", "blocked", pod: "serviceAccountName: missing,"),
            Workload("StatefulSet", "pull"),
            Workload("DaemonSet", "probe", pod: "tolerations: [{operator: Exists}],"),
            Pod("unbound"),
            Pod("finished")
        );
        await KubectlAsync("delete deployments,statefulsets,daemonsets,pods --all --cascade=foreground");
        await _server.ApplyAsync(Workload("Deployment", "later"), Cancellation);

        var first = await RestoreAsync(3, "kind=Deployment kind=StatefulSet kind=DaemonSet kind=Pod --wait 1s");
        Assert.Contains("Deployment/default/good", Problems(first).Keys);

        await SetStatusAsync("good", Ready);
        await SetStatusAsync("crash", Crashing);
        await SetStatusAsync("finished", """{"phase":"Succeeded"}""");
        await SetStatusAsync(
            "pull",
            """{"containerStatuses":[{"name":"main","state":{"waiting":{"reason":"ErrImagePull","message":"no such host"}}}]}"""
        );
        await SetStatusAsync(
            "probe",
            """{"containerStatuses":[{"name":"main","ready":false,"started":true,"state":{"running":{}}}]}"""
        );
        await SetStatusAsync(
            "unbound",
            """{"conditions":[{"type":"PodScheduled","status":"False","reason":"Unschedulable","message":"pod has unbound immediate PersistentVolumeClaims"}]}"""
        );
        var resumed = (await RunAsync($"resume {first.Json["run"]} --json")).AssertExitCode(3);

        (string Name, string Reason)[] expected =
        [
            ("DaemonSet/default/probe", "the container main is running, but has not passed its readiness probe"),
            ("Deployment/default/crash", "CrashLoopBackOff: the container main ended with exit code 137 (OOMKilled)"),
            ("Deployment/default/refused", "serviceaccount \"missing\" not found"),
            ("Pod/default/unbound", "Unschedulable: pod has unbound immediate PersistentVolumeClaims"),
            ("StatefulSet/default/blocked", "serviceaccount \"missing\" not found"),
            ("StatefulSet/default/pull", "0 of 1 pods are ready; pull-0: ErrImagePull: no such host"),
        ];
        var problems = Problems(resumed);
        Assert.Equal(expected.Select(row => row.Name), problems.Keys.Order(StringComparer.Ordinal));
        Assert.All(expected, row => Assert.EndsWith(row.Reason, problems[row.Name], StringComparison.Ordinal));
        Assert.Equal(
            ["Deployment/default/good", "Deployment/default/idle", "Pod/default/finished"],
            Workloads(resumed)["ready"]!.AsArray().Select(name => $"{name}")
        );
        Assert.StartsWith("the application does not work", $"{resumed.Json["headline"]}", StringComparison.Ordinal);
        Assert.DoesNotContain(Leak, resumed.Output + resumed.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_ready_pod_of_a_replaced_spec_does_not_count_and_the_wait_ends_with_the_rollout()
    {
        await StartAsync(s_controllers, Node, Workload("Deployment", "web"));
        await KubectlAsync("delete deployment web --cascade=foreground");
        await _server.ApplyAsync(Workload("Deployment", "web", pod: "hostname: changed,"), Cancellation);
        await SetStatusAsync("web", Ready);

        var replaced = await RestoreAsync(3, "deploy/web --overwrite --wait 3s");
        Assert.Contains("earlier spec", Problems(replaced)["Deployment/default/web"], StringComparison.Ordinal);

        using var waiting = await StartWaitAsync("deploy/web --overwrite");
        await SetStatusAsync("web", Ready);
        var done = (await waiting.EndAsync(Cancellation)).AssertExitCode(0);
        Assert.Matches(@"workloads\s+1 of 1 ready", done.Output);
    }

    [Fact]
    public async Task A_status_of_an_earlier_generation_does_not_count()
    {
        await StartAsync([], Node, Workload("DaemonSet", "agent"), Pod("bare"));
        await KubectlAsync("set image daemonset/agent pod/bare main=other");
        await KubectlAsync("""patch daemonset agent --subresource=status -p {"status":{"observedGeneration":2}}""");
        await SetStatusAsync("bare", Ready.Replace("{\"phase", "{\"observedGeneration\":2,\"phase"));

        var problems = Problems(await RestoreAsync(3, "daemonset/agent pod/bare --overwrite --wait 1s"));

        Assert.All(
            ["DaemonSet/default/agent", "Pod/default/bare"],
            name => Assert.EndsWith("the current spec", problems[name], StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task A_pod_that_crashes_just_after_its_start_is_not_ready()
    {
        await StartAsync([], Node, Pod("bare"));
        await SetStatusAsync("bare", Ready);

        using var waiting = await StartWaitAsync("pod/bare --overwrite --wait 1s --json");
        await SetStatusAsync("bare", Crashing);

        var problems = Problems((await waiting.EndAsync(Cancellation)).AssertExitCode(3));
        Assert.Contains("exit code 137", problems["Pod/default/bare"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Workloads_are_reported_as_not_checked_without_nodes_without_a_wait_and_without_permission()
    {
        await StartAsync([], Workload("Deployment", "web"));
        await KubectlAsync("delete deployment web");

        var text = (await RunAsync("restore deploy/web --from latest --wait 5s --yes")).AssertExitCode(0).Output;
        Assert.Matches(@"workloads\s+not checked: the cluster has no nodes", text);

        await _server.ApplyAsync(Node, Cancellation);
        Assert.Equal("--wait is 0", await WhyNotCheckedAsync("--wait 0"));
        // The Deployment exists, so this run does not restore it.
        Assert.Empty(Problems(await RestoreAsync(0, "deploy/web --wait 1s")));
        (await RunAsync("restore deploy/web --wait soon --yes")).AssertError(2, "--wait", "not a duration");

        await KubectlAsync("create clusterrolebinding limited --clusterrole=limited --user=limited");
        var limited = $"--wait 1s --kubeconfig {_server.KubeconfigOf("limited")}";
        foreach (var (type, denied) in new[] { ("pods", "nodes"), ("nodes", "pods") })
        {
            await _server.ApplyAsync(
                $$"""
                {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: limited}, rules: [
                  {apiGroups: [""], resources: ["*"], verbs: [get, create, patch, update]},
                  {apiGroups: [""], resources: [{{type}}, namespaces, services, serviceaccounts, secrets, configmaps, resourcequotas], verbs: [list]},
                  {apiGroups: [apps, rbac.authorization.k8s.io, networking.k8s.io, flowcontrol.apiserver.k8s.io, scheduling.k8s.io], resources: ["*"], verbs: ["*"]}]}
                """,
                Cancellation
            );
            Assert.Contains($"list {denied}", await WhyNotCheckedAsync(limited), StringComparison.Ordinal);
        }

        async Task<string> WhyNotCheckedAsync(string options) =>
            $"{Workloads(await RestoreAsync(0, $"deploy/web --overwrite {options}"))["notChecked"]}";
    }

    [Fact]
    public async Task The_headline_covers_the_workloads_that_were_left_alone_and_says_if_nothing_was_written()
    {
        await StartAsync(s_controllers, Node, Workload("Deployment", "web"));
        await SetStatusAsync("web", Crashing);
        Assert.Equal("doesNotWork", State(await RestoreAsync(0, "deploy/web")));

        await SetStatusAsync("web", Ready);
        await KubectlAsync("rollout status deploy/web");
        Assert.Equal(
            "nothing was written: the items exist already",
            $"{(await RestoreAsync(0, "deploy/web")).Json["headline"]}"
        );
        Assert.Equal("notChecked", State(await RestoreAsync(0, "deploy/web --overwrite --wait 0")));

        await KubectlAsync("scale deploy/web --replicas=0");
        (await _objects.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        Assert.Equal("notChecked", State(await RestoreAsync(0, "deploy/web")));

        static string State(ProgramResult run) => $"{run.Json["application"]!["state"]}";
    }

    public async ValueTask DisposeAsync()
    {
        await _objects.DisposeAsync();
        await _server.DisposeAsync();
    }

    private static string Workload(string kind, string name, string spec = "", string pod = "") =>
        $$"""
            {apiVersion: apps/v1, kind: {{kind}}, metadata: {name: {{name}} }, spec: { {{spec}} selector: {matchLabels: {app: {{name}} } },
              template: {metadata: {labels: {app: {{name}} } }, spec: { {{pod}} containers: [{name: main, image: none}]} } } }
            """;

    private static string Pod(string name) =>
        $$"""{apiVersion: v1, kind: Pod, metadata: {name: {{name}}, labels: {app: {{name}} } }, spec: {automountServiceAccountToken: false, containers: [{name: main, image: none}]} }""";

    private static JsonNode Workloads(ProgramResult run) => run.Json["objects"]!["workloads"]!;

    private static Dictionary<string, string> Problems(ProgramResult run) =>
        run.Json["rows"]!
            .AsArray()
            .Where(row => $"{row!["state"]}" != "reached")
            .ToDictionary(row => $"{row!["name"]}", row => $"{row!["reason"]}");

    private async Task StartAsync(string[] controllers, params string[] objects)
    {
        var options = new ApiServerOptions();
        _server = await ApiServer.StartAsync(
            options with
            {
                Controllers = [.. options.Controllers, .. controllers],
            },
            Cancellation
        );
        _objects = ObjectStage.Create(_server);
        _objects.Stage.Environment["KUBECONFIG"] = _server.Kubeconfig;
        await _server.ApplyAsync(string.Concat(objects.Select(text => $"---\n{text}\n")), Cancellation);
        (await _objects.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
    }

    private async Task<RunningProgram> StartWaitAsync(string line)
    {
        var program = RunningProgram.Start(_objects.Stage.Restore($"restore {line} --from latest --yes".Split(' ')));
        Assert.True(
            await program.ReachesAsync(progress => progress is { Word: "note", Step: "objects/wait" }, Cancellation)
        );
        return program;
    }

    /// <summary>Sets the status of all pods of a workload, once it has one.</summary>
    private async Task SetStatusAsync(string app, string status)
    {
        var pods = "";
        await Waiting.UntilAsync(
            $"{app} has a pod",
            Waiting.WaitTimeout,
            async _ => (pods = await KubectlAsync($"get pods -l app={app} -o name")).Length > 0,
            Cancellation
        );
        string[] names = pods.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        string[] patch = ["patch", .. names, "--subresource=status", "-p", $"{{\"status\":{status}}}"];
        (await _server.KubectlAsync(patch, Cancellation)).Succeeded();
    }

    private async Task<ProgramResult> RestoreAsync(int exitCode, string line) =>
        (await RunAsync($"restore {line} --from latest --yes --json")).AssertExitCode(exitCode);

    private Task<ProgramResult> RunAsync(string line) => _objects.Stage.Restore(line.Split(' ')).RunAsync(Cancellation);

    private async Task<string> KubectlAsync(string line) =>
        (await _server.KubectlAsync(line.Split(' '), Cancellation)).Succeeded().Output;
}
