using System.Net;
using System.Net.Sockets;
using System.Text;
using Dr.Findings;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Machines.Planning;
using Dr.Sources.Machines.Services;
using Dr.Testing.Servers;

namespace Dr.Sources.Machines.Tests.Services;

/// <summary>Host services that run as containers, on a real engine.</summary>
public sealed class ContainerServicesTests
{
    // why: a shell that runs as PID 1 ignores signals that it does not trap
    private const string Steady = "trap 'exit 0' TERM; while :; do sleep 0.1; done";
    private const string State = "{{.State.Running}} {{.HostConfig.RestartPolicy.Name}}";
    private static readonly string s_mark = $"dr-test-{Environment.ProcessId}";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_stopped_container_has_no_restart_policy_until_it_is_started_again()
    {
        await using var container = await NamedContainer.CreateAsync(
            $"{s_mark}-steady",
            ["--restart=always"],
            Steady,
            Cancellation
        );
        var plan = PlanOf(TimeSpan.FromMinutes(2), container.Name);

        await new StartServicesAction(Hosts(plan), TimeProvider.System).ExecuteAsync(
            Step(plan, ServicesSteps.Start),
            Cancellation
        );
        Assert.Equal("true unless-stopped", await container.InspectAsync(State, Cancellation));

        await new StopServicesAction(Hosts(plan)).ExecuteAsync(Step(plan, ServicesSteps.Stop), Cancellation);
        Assert.Equal("false no", await container.InspectAsync(State, Cancellation));
    }

    [Fact]
    public async Task A_Rancher_that_exits_does_not_block_the_run_and_is_reported_with_its_log_and_a_hint()
    {
        await using var steady = await NamedContainer.CreateAsync($"{s_mark}-first", [], Steady, Cancellation);
        await using var broken = await NamedContainer.CreateAsync(
            $"{s_mark}-second",
            [],
            "echo no key; exit 1",
            Cancellation
        );
        var plan = PlanOf(TimeSpan.FromSeconds(2), steady.Name, broken.Name);

        var outcome = await new StartServicesAction(Hosts(plan), TimeProvider.System).ExecuteAsync(
            Step(plan, ServicesSteps.Start),
            Cancellation
        );

        var reported = Assert.Single(outcome.Findings);
        Assert.Equal(("services.not-ready", Severity.Critical), (reported.Code, reported.Severity));
        Assert.StartsWith("rancher on rancher-1 is not ready", reported.Message, StringComparison.Ordinal);
        Assert.Contains($"{broken.Name} does not stay up", reported.Message, StringComparison.Ordinal);
        Assert.Contains("no key", reported.Message, StringComparison.Ordinal);
        Assert.Contains($"fix {broken.Name} there", reported.Hint, StringComparison.Ordinal);
        Assert.Contains($"dr-restore resume {plan.Run}", reported.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Resume_leaves_a_slow_container_running_and_restarts_a_skipped_one()
    {
        using var client = new TcpListener(IPAddress.Loopback, 0);
        client.Start();
        _ = AnswerAsync(client);
        await using var slow = await NamedContainer.CreateAsync($"{s_mark}-slow", [], Steady, Cancellation);
        var plan = PlanOf(
            new ServiceGroup(RoleNames.Rancher, [])
            {
                Containers = [slow.Name],
                Ready = $"http://{client.LocalEndpoint}/ping",
                Within = TimeSpan.Zero,
            }
        );
        var start = new StartServicesAction(Hosts(plan), TimeProvider.System);
        var first = Step(plan, ServicesSteps.Start);

        var late = await start.ExecuteAsync(first, Cancellation);
        var startedAt = await StartedAtAsync();

        Assert.Contains("if it is only slow", Assert.Single(late.Findings).Hint, StringComparison.Ordinal);
        Assert.Equal(startedAt, await ResumeAsync());
        Assert.Equal(startedAt, await ResumeAsync(Ended(late)));
        Assert.NotEqual(startedAt, await ResumeAsync(Ended(late with { Text = "left out" })));

        Task<string> StartedAtAsync() => slow.InspectAsync("{{.State.StartedAt}}", Cancellation);

        JournalEntry Ended(StepOutcome outcome) =>
            new(default, first.Step.Id, RunEventKind.Ended, outcome.Text, 1, outcome);

        async Task<string> ResumeAsync(params IReadOnlyList<JournalEntry> earlier)
        {
            await start.ExecuteAsync(first with { Attempt = 2, Earlier = earlier }, Cancellation);
            return await StartedAtAsync();
        }
    }

    [Fact]
    public async Task Preflight_refuses_a_container_that_is_missing_or_would_be_removed_when_stopped()
    {
        await using var passing = await NamedContainer.CreateAsync($"{s_mark}-passing", ["--rm"], Steady, Cancellation);
        var plan = PlanOf(TimeSpan.Zero, $"{s_mark}-nowhere", passing.Name);

        var findings = await new ServicesPreflight(Hosts(plan)["rancher-1"], null).RunAsync(
            plan.Inventory,
            plan.Inventory.Hosts[0],
            Cancellation
        );

        Assert.Equal(["services.no-container", "services.passing-container"], findings.Select(finding => finding.Code));
        Assert.All(findings, finding => Assert.Equal(Severity.Critical, finding.Severity));
    }

    private static HostSet Hosts(RestorePlan plan) => HostSet.Of(plan.Inventory, TimeProvider.System);

    /// <summary>Responds "try again later" to the first request, and "ready" to all later ones.</summary>
    private static async Task AnswerAsync(TcpListener client)
    {
        try
        {
            for (var status = 503; ; status = 200)
            {
                using var caller = await client.AcceptTcpClientAsync(Cancellation);
                var stream = caller.GetStream();
                _ = await stream.ReadAtLeastAsync(new byte[4096], 1, cancellationToken: Cancellation);
                var answer = $"HTTP/1.1 {status} -\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
                await stream.WriteAsync(Encoding.ASCII.GetBytes(answer), Cancellation);
            }
        }
        catch (Exception closed)
            when (closed is SocketException or ObjectDisposedException or OperationCanceledException)
        {
            // why: the test is over
        }
    }

    private static RestorePlan PlanOf(TimeSpan within, params string[] containers) =>
        PlanOf(new ServiceGroup(RoleNames.Rancher, []) { Containers = containers, Within = within });

    private static RestorePlan PlanOf(ServiceGroup group)
    {
        var host = new HostEntry("rancher-1", "127.0.0.1", HostEntry.Local, "/nowhere", null)
        {
            Roles = [RoleNames.Rancher],
        };
        var inventory = new Inventory(ClusterName.Parse("production"), [host])
        {
            Services = new ServicesInventory([group]),
        };
        var run = RunId.Parse("run-20261122T031000Z-000001");
        return ServicesPlanner.Add(RestorePlan.Begin(run, new RestoreOrigin(null, "x"), inventory, default));
    }

    private static StepContext Step(RestorePlan plan, string action) =>
        new(
            plan,
            plan.Steps.Single(step => step.Action == action),
            "/nowhere",
            1,
            new Dictionary<string, StepOutcome>(),
            new Progress<RunEvent>(_ => { })
        );
}
