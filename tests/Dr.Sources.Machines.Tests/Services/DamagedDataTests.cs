using Dr.Application.Configuration;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Machines.Planning;
using Dr.Sources.Machines.Services;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.Machines.Tests.Services;

public sealed class DamagedDataTests
{
    [Theory]
    [InlineData("master", EtcdSteps.Verify)]
    [InlineData("rancher", EtcdSteps.Verify)]
    [InlineData("rancher", MySqlSteps.Verify)]
    [InlineData("rancher", MySqlSteps.Activate)]
    public async Task Nothing_is_started_on_damaged_data(string role, string found)
    {
        // why: the host does not exist, so any attempt to start a service would fail
        var outcome = await StartAsync(role, found);

        var reported = Assert.Single(outcome.Findings);
        Assert.Equal("services.not-started", reported.Code);
        Assert.Contains("this is damaged", reported.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(MySqlSteps.Verify)]
    [InlineData(MySqlSteps.Activate)]
    public async Task A_damaged_database_does_not_prevent_starting_the_API_server(string found) =>
        await Assert.ThrowsAsync<HostException>(() => StartAsync("master", found));

    [Fact]
    public async Task Resume_starts_services_blocked_by_damaged_data_once_the_data_is_fixed()
    {
        var keptOff = await StartAsync("master", EtcdSteps.Verify);

        // why this step: its findings do not prevent a master from starting
        await Assert.ThrowsAsync<HostException>(() => StartAsync("master", MySqlSteps.Verify, keptOff));
    }

    private static Task<StepOutcome> StartAsync(string role, string found, StepOutcome? before = null)
    {
        var inventory = InventoryFile.Parse(
            $$"""
            cluster: production
            hosts: [{name: one, address: 127.0.0.1, kind: ssh, ssh: {port: 1}, roles: [{{role}}]}]
            services: [{role: {{role}}, units: [server]}]
            """,
            "/inventory.yaml"
        );
        var run = RunId.Parse("run-20261122T031000Z-000001");
        var plan = RestorePlan.Begin(run, new RestoreOrigin(File: "/a"), inventory, DateTimeOffset.UnixEpoch);
        var step = new RestoreStep(ServicesSteps.StartOf(role, "one"), "", ServicesSteps.Start, [], "", "one");
        var damage = new Finding(Severity.Critical, "damage", "data", "this is damaged") { IsDamage = true };
        var ended = new Dictionary<string, StepOutcome> { [found] = StepOutcome.Of("", damage) };
        return new StartServicesAction(HostSet.Of(inventory, TimeProvider.System), TimeProvider.System).ExecuteAsync(
            new StepContext(plan, step, "", 1, ended, new Progress<RunEvent>())
            {
                Earlier = before is null ? [] : [new JournalEntry(default, step.Id, RunEventKind.Ended, "", 1, before)],
            },
            TestContext.Current.CancellationToken
        );
    }
}
