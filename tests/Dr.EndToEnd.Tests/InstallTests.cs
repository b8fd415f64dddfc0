using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Runs the commands of the guides that install and upgrade Dr, as written.</summary>
[Collection(Lanes.Machines)]
[Slow]
public sealed class InstallTests(SharedLab labs)
{
    private const string Sharing =
        "select count(distinct client_addr) from pg_stat_activity where datname = 'dr' and usename = 'dr'";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_install_page_sets_up_a_bare_machine_adds_a_second_instance_and_changes_the_version()
    {
        (
            await StockTools.RunAsync(In("eng", "release.sh"), ["--no-image"], cancellationToken: Cancellation)
        ).Succeeded();
        var lab = await labs.GetAsync();
        await using var database = await PostgresServer.StartAsync(lab, Cancellation);
        await using var machine = new BareMachine(lab);
        await machine.PrepareAsync(In("artifacts", "release", "dr-linux-x64.tar.gz"), Cancellation);
        var second = machine.Reader.Open("second-instance");
        foreach (var statement in second.Block("create role").Split('\n'))
        {
            await database.AskAsync(statement, Cancellation);
        }

        await machine.Reader.Open("install").RunRestAsync();
        await machine.Reader.Open("install-by-hand").RunRestAsync();
        await second.RunRestAsync();
        await machine.Reader.Open("upgrade").RunRestAsync();

        await Waiting.UntilAsync(
            "two machines are at the database",
            Waiting.WaitTimeout,
            async token => await database.AskAsync(Sharing, token) == "2",
            Cancellation
        );
        Assert.Contains(
            "nothing is mounted at /mnt/recovery-points",
            await machine.CheckWithoutDiskAsync(Cancellation),
            StringComparison.Ordinal
        );
    }

    private static string In(params string[] path) => Path.Combine([Lab.Root, .. path]);
}
