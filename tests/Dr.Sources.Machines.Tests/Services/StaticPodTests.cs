using Dr.Errors;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Machines.Planning;
using Dr.Sources.Machines.Services;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Machines.Tests.Services;

/// <summary>Stopping a kubelet leaves the containers of its static pods running, and the API server is usually one of them.</summary>
public sealed class StaticPodTests(SharedApiServer shared)
{
    [Fact, Slow]
    public async Task An_API_server_that_outlives_the_services_of_its_host_fails_the_run_before_etcd_is_changed()
    {
        var server = (await shared.GetAsync()).Endpoint;
        var host = new HostEntry("master-1", server.Host, HostEntry.Local, "/nowhere") { Roles = [RoleNames.Master] };
        var masters = new ServiceGroup(RoleNames.Master, ["dr-test-nowhere"])
        {
            Ready = $"https://{{address}}:{server.Port}/readyz",
        };
        var inventory = new Inventory(ClusterName.Parse("production"), [host])
        {
            Services = new ServicesInventory([masters]),
        };
        var run = RunId.Parse("run-20261122T031000Z-000001");
        var plan = ServicesPlanner
            .Add(RestorePlan.Begin(run, new RestoreOrigin(File: "/a"), inventory, default))
            .With([], [new RestoreStep(EtcdSteps.Fence, "", EtcdSteps.Fence, [], "")]);
        var context = new StepContext(
            plan,
            plan.Steps.Single(step => step.Action == ServicesSteps.Stop),
            "",
            1,
            new Dictionary<string, StepOutcome>(),
            new Progress<RunEvent>()
        );

        var refused = await Assert.ThrowsAsync<DrException>(() =>
            new StopServicesAction(HostSet.Of(inventory, TimeProvider.System)).ExecuteAsync(
                context,
                TestContext.Current.CancellationToken
            )
        );

        Assert.Contains("an API server is still running", refused.Message, StringComparison.Ordinal);
        Assert.Contains("`docker` comes before `kubelet`", refused.Hint, StringComparison.Ordinal);
    }
}
