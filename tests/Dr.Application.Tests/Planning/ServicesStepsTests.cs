using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Machines.Planning;

namespace Dr.Application.Tests.Planning;

public sealed class ServicesStepsTests
{
    [Theory]
    [InlineData("docker, container rancher-server", RoleNames.Rancher)]
    [InlineData("container rancher-server", RoleNames.Rancher, RoleNames.Worker)]
    [InlineData("container rancher-server", RoleNames.Rancher, RoleNames.Master)]
    [InlineData("", RoleNames.Worker)]
    public void Rancher_is_stopped_without_stopping_the_Docker_that_other_services_need(
        string names,
        params string[] roles
    )
    {
        var host = new HostEntry("one", "10.0.0.1", HostEntry.OverSsh, "/var/lib/dr") { Roles = roles };
        ServiceGroup[] groups =
        [
            new(RoleNames.Master, []) { Containers = ["kube-apiserver"] },
            new(RoleNames.Worker, ["docker", "kubelet"]),
            new(RoleNames.Rancher, ["docker"]) { Containers = ["rancher-server"] },
        ];

        Assert.Equal(names, $"{ServicesSteps.OfRancherAlone(host, groups)}");
    }

    /// <summary>Docker restarts the containers that ran when it stopped, and Rancher's database may be only partly loaded.</summary>
    [Theory]
    [InlineData(RoleNames.Worker, false, "rancher-server")]
    [InlineData(RoleNames.Worker, true, "")]
    [InlineData(RoleNames.Rancher, false, "")]
    public void A_step_that_starts_Docker_keeps_Rancher_stopped_until_its_own_start_step_has_run(
        string role,
        bool hadIt,
        string keptOff
    )
    {
        var plan = Plan(
            [RoleNames.Worker, RoleNames.Rancher],
            new ServiceGroup(RoleNames.Worker, ["docker", "kubelet"]),
            new ServiceGroup(RoleNames.Rancher, []) { Containers = ["rancher-server"] }
        );
        var group = plan.Inventory.RequiredServices.Groups.Single(group => group.Role == role);
        var step = plan.Steps.Single(step => step.Id == ServicesSteps.StartOf(role, "one"));
        var turn = new JournalEntry(Plans.Now, "services/start/rancher@one", RunEventKind.Ended, "", 1);
        var none = new Dictionary<string, StepOutcome>();
        var context = new StepContext(plan, step, "", 1, none, new Progress<RunEvent>())
        {
            Earlier = hadIt ? [turn] : [],
        };

        Assert.Equal(keptOff, string.Join(' ', ServicesSteps.ToStart(context, group).Later));
    }

    [Fact]
    public void Rancher_waits_for_a_database_server_that_the_run_has_stopped_on_another_machine()
    {
        var plan = Plan(
            [RoleNames.Rancher],
            new ServiceGroup(RoleNames.Database, ["mariadb"]),
            new ServiceGroup(RoleNames.Rancher, ["rancher"])
        );

        Assert.Contains("services/start/database@two", plan.Steps.Single(ServicesSteps.StartsRancher).After);
    }

    /// <summary>Two machines, with the database on the other one.</summary>
    private static RestorePlan Plan(IReadOnlyList<string> roles, params IReadOnlyList<ServiceGroup> groups)
    {
        var one = new HostEntry("one", "10.0.0.1", HostEntry.OverSsh, "/var/lib/dr") { Roles = roles };
        var two = new HostEntry("two", "10.0.0.2", HostEntry.OverSsh, "/var/lib/dr") { Roles = [RoleNames.Database] };
        var inventory = new Inventory(ClusterName.Parse("production"), [one, two])
        {
            Services = new ServicesInventory(groups),
        };
        var run = RunId.Parse("run-20261122T031000Z-000001");
        return ServicesPlanner.Add(RestorePlan.Begin(run, new RestoreOrigin(File: "/a"), inventory, Plans.Now));
    }
}
