using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>
/// A cluster is restored onto different machines. No address mapping is given, and two machines replace the one that was both master and
/// member.
/// </summary>
[Collection(Lanes.Machines)]
[Slow]
public sealed class OtherMachinesTests(SharedLab labs)
{
    private const string Master = "node5";
    private static readonly string[] s_old = ["node1", "node2"];
    private static readonly string[] s_members = ["node3", "node4"];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Members_and_master_of_two_lost_machines_are_restored_onto_three_others()
    {
        var lab = await labs.GetAsync();
        await using var machines = await RealMachines.OfAsync(lab, Cancellation);
        await using var members = await LabCluster.StartAsync(machines, Cancellation, s_old);
        await using var plane = await ControlPlane.StartAsync(lab, members, servers: null, Cancellation);
        string[] write = ["create", "secret", "generic", "letter", "--from-literal=a=b", "-o=jsonpath={.metadata.uid}"];
        var letter = (await plane.KubectlAsync("node1", write, Cancellation)).Succeeded().Output;
        await using var stage = await members.CaptureAsync(plane, servers: null, Cancellation);
        await using var untouched = await Mount.ReadOnlyAsync(stage.Store, Cancellation);
        plane.WriteInventory(s_members, Master);
        string[] run = ["run", "latest", "--inventory", plane.Inventory, "--yes", "--json"];
        await IsRefusedAsync(machines, stage.Restore(run));

        await Task.WhenAll(s_old.Select(node => machines.PowerOffAsync(node, Cancellation)));
        try
        {
            // why a rehearsal: it was refused while the old machines were reachable, and it does everything that a restore does
            using (var restore = machines.Start(stage.Restore([.. run, "--rehearsal"])))
            {
                // why the master: the networks are restored without it, but its API server is not
                (await PowerCut.AtAsync(machines, restore, "etcd/v2-keys", Master, Cancellation)).AssertError(
                    1,
                    "resume"
                );
            }

            (await machines.ResumeAsync(stage, Cancellation)).AssertExitCode(0);
            await members.HasNetworkAsync(Cancellation, s_members);
            // the client trusts only the old CA, and listing Secrets needs the old encryption key
            string[] list = ["get", "secrets", "--field-selector=type=Opaque", "-o=jsonpath={.items[*].metadata.uid}"];
            Assert.Equal(letter, (await plane.KubectlAsync(Master, list, Cancellation)).Succeeded().Output);
        }
        finally
        {
            // why: other tests need these machines, and clear their disks themselves
            await Task.WhenAll(s_old.Select(node => machines.PowerOnAsync(node, CancellationToken.None)));
        }
    }

    [Fact]
    public async Task A_rehearsal_is_refused_while_its_agents_can_reach_the_real_Rancher()
    {
        var lab = await labs.GetAsync();
        await using var machines = await RealMachines.OfAsync(lab, Cancellation);
        await using var servers = await LabServers.StartAsync(lab, Cancellation);
        await using var rancher = await LabRancher.StartAsync(lab, Cancellation);
        var real = $"{Lab.Address(Lab.Servers)}:8080";
        var setting =
            $"CREATE TABLE setting (name VARCHAR(99) PRIMARY KEY) SELECT 'api.host' name, 'http://{real}' value";
        await machines.ShellAsync(Lab.Servers, $"mariadb cattle -e \"{setting}\"", Cancellation);
        await using var stage = Stage.Create([]);
        stage.Configure(settings => settings with { MySql = servers.Access });
        using (var backup = machines.Start(stage.Service("backup", Stage.Cluster, "--json")))
        {
            (await backup.EndAsync(Cancellation)).AssertExitCode(0);
        }

        machines.MakeMasters();
        string[] drill = ["run", "latest", "--rehearsal", "--only", "services", "--yes"];
        try
        {
            await lab.DoAsync(["block", Lab.Servers, "3306", "reject"], Cancellation);
            (await machines.CallAsync(stage, Cancellation, drill)).AssertError(1, $"real cluster: it reaches {real}");

            await lab.DoAsync(["block", Lab.Servers, "8080", "reject"], Cancellation);
            (await machines.CallAsync(stage, Cancellation, drill)).AssertExitCode(0);
        }
        finally
        {
            await lab.DoAsync("heal", Lab.Servers, CancellationToken.None);
        }
    }

    /// <summary>
    /// The old members still run, a clock is wrong and a port is closed: the run reports all three and changes nothing. The same holds for
    /// a drill, which would run next to the cluster that it rehearses.
    /// </summary>
    private static async Task IsRefusedAsync(RealMachines machines, ProgramCall run)
    {
        await machines.ShellAsync("node4", PreflightTests.WrongClock, Cancellation);
        await machines.Lab.DoAsync(["block", "node3", "2380", "reject", "node4"], Cancellation);
        try
        {
            using var early = machines.Start(run);
            (await early.EndAsync(Cancellation)).AssertError(
                1,
                $"an old member still answers at https://{Lab.Address("node1")}:2379",
                "clock skew of node4",
                "TCP 2380 of node3"
            );
            string[] words = [.. run.Arguments, "--rehearsal", "--only", "keys"];
            using var drill = machines.Start(run with { Arguments = words });
            (await drill.EndAsync(Cancellation)).AssertError(
                1,
                "node4 of this rehearsal is not isolated from the real cluster: it reaches ",
                $"{Lab.Address("node1")}:6443",
                $"--accept {"rehearsal.source-reachable"}"
            );
            Assert.Empty(await machines.LeftBehindAsync(Cancellation));
        }
        finally
        {
            await machines.Lab.DoAsync("heal", "node3", CancellationToken.None);
            await machines.ShellAsync("node4", PreflightTests.RightClock, CancellationToken.None);
        }
    }
}
