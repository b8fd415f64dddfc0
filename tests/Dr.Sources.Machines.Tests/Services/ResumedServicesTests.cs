using Dr.Application.Configuration;
using Dr.Application.Recovery;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Randomness;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Machines.Planning;
using Dr.Sources.Machines.Services;
using Dr.Sources.MySql.Planning;
using Dr.Testing.Servers;

namespace Dr.Sources.Machines.Tests.Services;

/// <summary>A run that resumes after it has started services.</summary>
public sealed class ResumedServicesTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("master", false, false)]
    [InlineData("rancher", false, true)]
    [InlineData("rancher", true, false)]
    public async Task Running_services_are_left_alone_and_Rancher_stays_off_until_its_database_is_restored(
        string role,
        bool isBack,
        bool isStopped
    )
    {
        var plan = PlanOf(role, "/ping");
        var (master, database) = (ServicesSteps.StartOf("master", "another"), isBack ? MySqlSteps.Activate : "");
        var step = plan.Steps.Single(step => step.Action == ServicesSteps.Stop);
        var none = new Dictionary<string, StepOutcome>();
        var context = new StepContext(plan, step, "", 2, none, new Progress<RunEvent>())
        {
            Earlier = [Ended(master), Ended(database)],
        };

        // why: the host is dead, so any attempt to stop a service would fail
        var stopping = new StopServicesAction(HostSet.Of(plan.Inventory, TimeProvider.System));
        var error = await Record.ExceptionAsync(() => stopping.ExecuteAsync(context, Cancellation));

        Assert.Equal(isStopped, error is HostException);

        static JournalEntry Ended(string step) => new(default, step, RunEventKind.Ended, "", 1);
    }

    [Fact]
    public async Task A_corrected_inventory_changes_the_readiness_check_and_nothing_else_in_the_plan()
    {
        using var folder = TestFolder.Create("resumed");
        var plan = PlanOf("master", "/readyz");
        var kept = RunFolder.Create(folder.Path, plan);
        File.SetLastWriteTimeUtc(kept.PlanFile, DateTime.UnixEpoch);
        var restore = new ClusterRestore(
            new RestoreSetup(folder.Path, TimeProvider.System, new SystemRandomSource(), new Progress<RunEvent>())
        );

        await restore.TakeOverAsync(plan.Run, PlanOf("master", "/healthz", "another").Inventory, Cancellation);

        var group = Assert.Single(restore.Find(plan.Run).Inventory.RequiredServices.Groups);
        Assert.Equal(("http://{address}/healthz", "server"), (group.Ready, Assert.Single(group.Units)));
        // why: this machine uses the plan's age to detect whether another machine has since taken over the run
        Assert.Equal(DateTimeOffset.UnixEpoch, kept.Since);
    }

    private static RestorePlan PlanOf(string role, string ready, string unit = "server")
    {
        var inventory = InventoryFile.Parse(
            $$"""
            cluster: production
            hosts: [{name: one, address: 127.0.0.1, kind: ssh, ssh: {port: 1}, roles: [{{role}}]}]
            mysql: {host: 127.0.0.1, user: root}
            services: [{role: {{role}}, units: [{{unit}}], ready: "http://{address}{{ready}}"}]
            """,
            "/inventory.yaml"
        );
        var run = RunId.Parse("run-20261122T031000Z-000001");
        var plan = RestorePlan.Begin(run, new RestoreOrigin(File: "/a"), inventory, DateTimeOffset.UnixEpoch);
        return MySqlPlanner.Add(
            ServicesPlanner.Add(plan),
            new MySqlSourceFacts([new SourceSchema("cattle", 1, 1)]),
            new MySqlTargetFacts("127.0.0.1:3306", "MariaDB", new Dictionary<string, int>())
        );
    }
}
