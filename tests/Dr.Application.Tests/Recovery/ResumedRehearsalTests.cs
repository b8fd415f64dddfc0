using System.Net;
using System.Net.Sockets;
using Dr.Application.Recovery;
using Dr.Errors;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Etcd.Planning;
using Dr.Testing.Servers;

namespace Dr.Application.Tests.Recovery;

/// <summary>Resuming a rehearsal that was isolated from the real cluster when it started.</summary>
public sealed class ResumedRehearsalTests
{
    private static readonly StepOutcome s_before = StepOutcome.Of("isolated from the real cluster");

    [Fact]
    public async Task A_running_worker_that_now_reaches_the_real_cluster_is_refused_and_a_dead_one_does_not_block()
    {
        using var subnet = LoopbackSubnet.Claim();
        using var real = new TcpListener(IPAddress.Parse(subnet.Address(1)), 2379);
        string[] roles = [RoleNames.Worker];
        var unreachable = new SshAccess("127.0.0.1") { Port = 1 };
        var dead = new HostEntry("dead", "127.0.0.1", HostEntry.OverSsh, "/dead") { Roles = roles, Ssh = unreachable };
        var living = new HostEntry("living", "127.0.0.1", HostEntry.Local, "/living") { Roles = roles };
        var etcd = new EtcdInventory { Members = [], OldEndpoints = [new Uri($"http://{real.LocalEndpoint}")] };
        var inventory = new Inventory(ClusterName.Parse("rehearsal"), [dead, living]) { Etcd = etcd };

        real.Start();
        var opened = await Assert.ThrowsAsync<DrException>(() => ResumeAsync(inventory));
        real.Stop();
        var closed = await ResumeAsync(inventory);

        Assert.StartsWith("living of this rehearsal is not isolated", opened.Message, StringComparison.Ordinal);
        Assert.Same(s_before, closed);
    }

    private static Task<StepOutcome> ResumeAsync(Inventory inventory)
    {
        var run = RunId.Parse("run-20261122T031000Z-000001");
        var origin = new RestoreOrigin(File: "/snapshot.db");
        var started = RestorePlan.Begin(run, origin, inventory, DateTimeOffset.UnixEpoch) with
        {
            Kind = RestoreKind.Rehearsal,
        };
        var plan = RehearsalSteps.Apply(started);
        var step = plan.Steps[0];
        var none = new Dictionary<string, StepOutcome>();
        var context = new StepContext(plan, step, "", 1, none, new Progress<RunEvent>())
        {
            Earlier = [new JournalEntry(default, step.Id, RunEventKind.Ended, "", 1, s_before)],
        };
        var hosts = HostSet.Of(inventory, TimeProvider.System);
        var action = new RehearsalPreflightAction(hosts, new RestoreSource.FromFile("/snapshot.db"));
        return action.ExecuteAsync(context, TestContext.Current.CancellationToken);
    }
}
