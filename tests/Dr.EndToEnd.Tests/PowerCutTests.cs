using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The machine that runs a cluster's database, load balancer and worker loses power.</summary>
[Collection(Lanes.Machines)]
[Slow]
public sealed class PowerCutTests(SharedLab labs)
{
    // steps that start with or right after one of these fail with it: mysql/preflight, and the start of the load balancer. Workers do not
    // wait for the database
    private static readonly string[] s_steps =
    [
        "services/preflight",
        "services/stop@node6",
        "services/start/worker@node6",
        "mysql/schema",
        "mysql/load",
        "mysql/indexes",
        "mysql/code",
        "mysql/verify",
        "mysql/activate",
    ];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Power_loss_of_the_database_machine_in_any_step_is_reported_and_resumes_restore_everything()
    {
        var lab = await labs.GetAsync();
        await using var machines = await RealMachines.OfAsync(lab, Cancellation);
        await using var servers = await LabServers.StartAsync(lab, Cancellation);
        await machines.ShellAsync(
            Lab.Servers,
            $"""
            mariadb -e 'CREATE VIEW cattle.account_names AS SELECT name FROM cattle.account'
            sed -i s/{Lab.Address("node5")}/{Lab.Address(Lab.Servers)}/ {LabServers.Balancer}/haproxy.cfg
            """,
            Cancellation
        );
        var rows = await servers.RowsAsync(Cancellation);
        await using var stage = Stage.Create([]);
        stage.Configure(settings => settings with { MySql = servers.Access });
        using (var backup = machines.Start(stage.Service("backup", Stage.Cluster, "--json")))
        {
            (await backup.EndAsync(Cancellation)).AssertExitCode(0);
        }

        await using var untouched = await Mount.ReadOnlyAsync(stage.Store, Cancellation);
        await servers.LoseDatabaseAsync(Cancellation);
        WriteInventory(machines, servers);

        var ended = new HashSet<string>();
        // why: a short step may finish before the power is cut, and a resume does not run it again
        foreach (var step in s_steps.Where(step => !ended.Contains(step)))
        {
            using var run =
                step == s_steps[0] ? machines.Begin(stage, "--only", "mysql,services") : machines.Resume(stage);
            var left = await PowerCut.AtAsync(machines, run, step, Lab.Servers, Cancellation);
            if (left.ExitCode == 3)
            {
                // why: the last step is short, and if it finished, the machine only keeps its claim
                Assert.Equal(s_steps[^1], step);
            }
            else
            {
                // 130: it waited for the server
                left.AssertError(left.ExitCode == 130 ? 130 : 1, "step ", "resume");
            }

            ended.UnionWith(left.Progress.Where(line => line.Word == "end").Select(line => line.Step));
            await servers.StartDatabaseAsync(Cancellation);
        }

        (await machines.ResumeAsync(stage, Cancellation)).AssertExitCode(0);
        Assert.Equal(rows, await servers.RowsAsync(Cancellation));
        await ProveLoadBalancerAsync(machines, stage);
    }

    /// <summary>A proof does not block a run, so one that found a dead machine is repeated by the next run, not by the resume.</summary>
    private static async Task ProveLoadBalancerAsync(RealMachines machines, Stage stage)
    {
        string[] only = ["--only", "load-balancer"];
        using (var proof = machines.Begin(stage, only))
        {
            var left = await PowerCut.AtAsync(machines, proof, "load-balancer/verify", Lab.Servers, Cancellation);
            Assert.Contains("resume", left.AssertExitCode(3).Output, StringComparison.Ordinal);
        }

        (await machines.ResumeAsync(stage, Cancellation)).AssertExitCode(3);
        using var next = machines.Begin(stage, only);
        (await next.EndAsync(Cancellation)).AssertExitCode(0);
    }

    /// <summary>
    /// One machine has every role, and is also the backend of its own load balancer. For a run, a worker is a set of units to start.
    /// </summary>
    private static void WriteInventory(RealMachines machines, LabServers servers) =>
        File.WriteAllLines(
            machines.Inventory,
            [
                $"cluster: {Stage.Cluster}",
                "hosts:",
                $"  - {servers.Host("kind: ssh, roles: [database, load-balancer, worker], ")}",
                "services:",
                "  - {role: worker, units: [haproxy]}",
                "  - {role: load-balancer, units: [haproxy]}",
                .. servers.Sections.Where(line => !line.Contains("backend:", StringComparison.Ordinal)),
                $"    - {{host: app.example, backend: [{Lab.Servers}]}}",
            ]
        );
}
