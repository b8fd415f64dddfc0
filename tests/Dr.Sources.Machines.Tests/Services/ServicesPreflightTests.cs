using Dr.Findings;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Keys.Planning;
using Dr.Sources.Machines.Planning;
using Dr.Sources.Machines.Services;

namespace Dr.Sources.Machines.Tests.Services;

public sealed class ServicesPreflightTests
{
    [Theory]
    [InlineData("/etc/systemd/system/dr-test-nowhere.service", Severity.Notice)]
    [InlineData("/etc/kubernetes/kubelet.conf", Severity.Critical)]
    public async Task A_missing_unit_is_refused_unless_it_is_restored_with_the_keys_of_the_host(
        string file,
        Severity expected
    )
    {
        var host = new HostEntry("worker-1", "127.0.0.1", HostEntry.Local, "/nowhere") { Roles = [RoleNames.Worker] };
        var inventory = new Inventory(ClusterName.Parse("production"), [host])
        {
            Keys = new KeysInventory
            {
                Bundles = new Dictionary<string, IReadOnlyList<string>> { ["worker"] = [host.Name] },
            },
            Services = new ServicesInventory([new ServiceGroup(RoleNames.Worker, ["dr-test-nowhere"])]),
        };
        var keys = new KeyFacts
        {
            Bundles = [new BundleFacts("worker", "old", [new KeyFileFacts(file, KeyKind.Other, 1)], [])],
        };

        var report = await ServicesPreflight.RunAsync(
            HostSet.Of(inventory, TimeProvider.System),
            inventory,
            keys,
            TestContext.Current.CancellationToken
        );

        var reported = Assert.Single(report.Findings);
        Assert.Equal(("services.no-unit", expected), (reported.Code, reported.Severity));
    }
}
