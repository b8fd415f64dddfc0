using Dr.Application.Configuration;
using Dr.Application.Recovery;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Machines.Planning;
using Dr.Sources.Machines.Preflight;
using Dr.Sources.Machines.Services;
using Dr.Testing.Servers;

namespace Dr.Sources.Machines.Tests.Services;

/// <summary>Services of a host that does not respond.</summary>
public sealed class DeadHostTests
{
    private const string StopOne = $"{ServicesSteps.Stop}@one";
    private static readonly StepOutcome s_started = StepOutcome.Of("all of them run");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("worker")]
    [InlineData("rancher")]
    public async Task A_dead_worker_or_Rancher_is_reported_does_not_block_the_run_and_is_retried_on_resume(string role)
    {
        var first = await StartAsync(role, null);
        var second = await StartAsync(role, first);

        Assert.All(
            new[] { first, second },
            outcome =>
            {
                var reported = Assert.Single(outcome.Findings);
                Assert.Equal(("services.not-ready", "one"), (reported.Code, reported.Subject));
                Assert.Contains(
                    "dr-restore resume run-20261122T031000Z-000001",
                    reported.Hint,
                    StringComparison.Ordinal
                );
            }
        );
        Assert.NotSame(first, second);
    }

    [Fact]
    public async Task A_dead_master_fails_the_run() =>
        await Assert.ThrowsAsync<HostException>(() => StartAsync("master", null));

    [Fact]
    public async Task A_master_that_is_also_a_worker_must_become_ready_again_after_Docker_restarts()
    {
        var (plan, hosts) = Plan(
            InventoryFile.Parse(
                """
                cluster: production
                hosts: [{name: one, address: 127.0.0.1, kind: ssh, ssh: {port: 1}, roles: [master, worker]}]
                services: [{role: master, units: [docker, kubelet]}, {role: worker, units: [docker, kubelet]}]
                """,
                "/inventory.yaml"
            )
        );
        var context = Context(plan, ServicesSteps.StartOf("worker", "one"), null);

        // why: a worker that cannot be started would not fail the run
        await Assert.ThrowsAsync<HostException>(() =>
            new StartServicesAction(hosts, TimeProvider.System).ExecuteAsync(context, Cancellation)
        );
    }

    [Fact]
    public async Task A_worker_that_never_became_ready_is_not_awaited_again_when_Rancher_starts_Docker_on_its_host()
    {
        var (plan, hosts) = Plan(
            InventoryFile.Parse(
                """
                cluster: production
                hosts: [{name: one, address: 127.0.0.1, kind: ssh, ssh: {port: 1}, roles: [rancher, worker]}]
                services: [{role: rancher, units: [docker]}, {role: worker, units: [kubelet]}]
                """,
                "/inventory.yaml"
            )
        );
        var start = new StartServicesAction(hosts, TimeProvider.System);
        var worker = ServicesSteps.StartOf("worker", "one");

        var first = await start.ExecuteAsync(Context(plan, worker, null), Cancellation);
        var then = Context(plan, ServicesSteps.StartOf("rancher", "one"), null) with
        {
            Ended = new Dictionary<string, StepOutcome> { [worker] = first },
        };
        var second = await start.ExecuteAsync(then, Cancellation);

        // why: a second wait would report it again
        Assert.Single(second.Findings);
    }

    [Theory]
    [InlineData("worker")]
    [InlineData("master")]
    public async Task Resume_does_not_restart_services_that_were_already_started(string role) =>
        Assert.Same(s_started, await StartAsync(role, s_started));

    [Fact]
    public async Task A_host_that_cannot_be_probed_is_refused_before_any_host_is_stopped()
    {
        var (plan, hosts) = Plan("worker");

        var refused = await Assert.ThrowsAsync<DrException>(() =>
            new ServicesPreflightAction(hosts, null).ExecuteAsync(
                Context(plan, ServicesSteps.Preflight, null),
                Cancellation
            )
        );

        Assert.Contains("one", refused.Message, StringComparison.Ordinal);
        Assert.EndsWith("to restore the cluster without it", refused.Hint, StringComparison.Ordinal);
        Assert.All(
            plan.Steps.Where(step => step.Action == ServicesSteps.Stop),
            step => Assert.Equal([ServicesSteps.Preflight], step.After)
        );
    }

    [Theory]
    [InlineData("worker", true)]
    [InlineData("master", false)]
    public async Task The_hint_for_a_dead_worker_explains_how_to_restore_without_it(string role, bool does)
    {
        var (plan, hosts) = Plan(role);
        var machine = new Machine(hosts["one"], plan.Inventory.Host("one"), plan.Inventory, isOwn: false);

        await machine.InspectAsync(TimeProvider.System, Cancellation);

        var hint = Assert.Single(machine.Failures).Hint;
        Assert.Equal(does, hint.EndsWith("to restore the cluster without it", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_worker_that_dies_before_its_services_are_stopped_is_skipped_in_all_later_steps()
    {
        var (plan, hosts) = Plan("worker");
        var stop = new WithoutDeadWorkers(new StopServicesAction(hosts));
        var start = new WithoutDeadWorkers(new StartServicesAction(hosts, TimeProvider.System));

        var stopped = await stop.ExecuteAsync(Context(plan, StopOne, null), Cancellation);
        var then = Context(plan, ServicesSteps.StartOf("worker", "one"), null) with
        {
            Ended = new Dictionary<string, StepOutcome> { [StopOne] = stopped },
        };
        var started = await start.ExecuteAsync(then, Cancellation);

        var reported = Assert.Single(stopped.Findings);
        Assert.Equal(("services.not-ready", "one"), (reported.Code, reported.Subject));
        // why: a second attempt would have added another finding
        Assert.Same(reported, Assert.Single(started.Findings));
    }

    [Fact]
    public async Task The_run_fails_if_a_master_cannot_be_stopped()
    {
        var (plan, hosts) = Plan("master");

        await Assert.ThrowsAsync<HostException>(() =>
            new WithoutDeadWorkers(new StopServicesAction(hosts)).ExecuteAsync(
                Context(plan, StopOne, null),
                Cancellation
            )
        );
    }

    [Theory]
    [InlineData(false, "done before")]
    [InlineData(true, "done now")]
    public async Task Resume_runs_the_steps_that_a_dead_worker_missed_and_repeats_none(bool wasDead, string expected)
    {
        var (plan, _) = Plan("worker");
        var dead = new HostException("cannot reach one", "switch it on");
        var before = StepOutcome.Of(
            "done before",
            wasDead ? [WithoutDeadWorkers.NotReady(plan.Run, plan.Inventory.Host("one"), dead)] : []
        );

        var outcome = await new WithoutDeadWorkers(new DoneOnce()).ExecuteAsync(
            Context(plan, StopOne, before),
            Cancellation
        );

        Assert.Equal(expected, outcome.Text);
    }

    [Fact]
    public async Task Resume_skips_a_dead_worker_and_claims_its_replacement()
    {
        using var folder = TestFolder.Create("claims");
        var inventory = Plan("worker").Plan.Inventory;
        var (planned, hosts) = Plan(
            inventory with
            {
                Hosts =
                [
                    .. inventory.Hosts,
                    new HostEntry("new", "127.0.0.1", HostEntry.Local, folder.File("new")) { Roles = ["worker"] },
                    new HostEntry("old", "127.0.0.1", HostEntry.Local, folder.File("old")) { Roles = ["master"] },
                ],
            }
        );
        var plan = HostSteps.Apply(planned);
        var claim = new HostClaim(plan.Run, DateTimeOffset.UnixEpoch, HostClaim.Here);
        var claimed = HostSteps.ClaimFile(plan.Inventory.Host("old"));
        await new HostFiles(hosts["old"]).TryCreateAsync(claimed, claim.ToText(), Cancellation);
        var why = new HostException("cannot reach new", "switch it on");
        var left = StepOutcome.Of("", WithoutDeadWorkers.NotReady(plan.Run, plan.Inventory.Host("new"), why));
        var start = ServicesSteps.StartOf("worker", "new");
        var context = Context(plan, HostSteps.Claim, StepOutcome.Of("3 hosts claimed"));

        var outcome = await new ClaimAction(hosts, TimeProvider.System).ExecuteAsync(
            context with
            {
                Earlier = [.. context.Earlier, new JournalEntry(default, start, RunEventKind.Ended, "", 1, left)],
            },
            Cancellation
        );

        Assert.Equal("2 hosts claimed", outcome.Text);
        Assert.Equal("one", Assert.Single(outcome.Findings).Subject);
    }

    private static Task<StepOutcome> StartAsync(string role, StepOutcome? before)
    {
        var (plan, hosts) = Plan(role);
        var context = Context(plan, ServicesSteps.StartOf(role, "one"), before);
        return new StartServicesAction(hosts, TimeProvider.System).ExecuteAsync(context, Cancellation);
    }

    private static StepContext Context(RestorePlan plan, string id, StepOutcome? before)
    {
        var step = plan.Steps.Single(step => step.Id == id);
        return new StepContext(plan, step, "", 1, new Dictionary<string, StepOutcome>(), new Progress<RunEvent>())
        {
            Earlier = before is null ? [] : [new JournalEntry(default, id, RunEventKind.Ended, "", 1, before)],
        };
    }

    private static (RestorePlan Plan, HostSet Hosts) Plan(string role) =>
        Plan(
            InventoryFile.Parse(
                $$"""
                cluster: production
                hosts: [{name: one, address: 127.0.0.1, kind: ssh, ssh: {port: 1}, roles: [{{role}}]}]
                services: [{role: {{role}}, units: [kubelet]}]
                """,
                "/inventory.yaml"
            )
        );

    private static (RestorePlan Plan, HostSet Hosts) Plan(Inventory inventory)
    {
        var run = RunId.Parse("run-20261122T031000Z-000001");
        var plan = RestorePlan.Begin(run, new RestoreOrigin(File: "/a"), inventory, DateTimeOffset.UnixEpoch);
        return (ServicesPlanner.Add(plan), HostSet.Of(inventory, TimeProvider.System));
    }

    private sealed class DoneOnce : IStepAction
    {
        public string Name => "once";

        public bool RerunOnResume => false;

        public Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken) =>
            Task.FromResult(StepOutcome.Of("done now"));
    }
}
