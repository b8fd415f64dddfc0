using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Runbooks;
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
        (await StockTools.RunAsync(In("eng", "release.sh"), [], cancellationToken: Cancellation)).Succeeded();
        var lab = await labs.GetAsync();
        await using var database = await PostgresServer.StartAsync(lab, Cancellation);
        await using var machine = new BareMachine(lab);
        await machine.PrepareAsync(In("artifacts", "release", "dr-linux-x64.tar.gz"), Cancellation);
        string[] guides = ["install", "second-instance", "upgrade"];
        var pages = guides.Select(name => RunbookPage.Read(Guide(name))).ToList();
        Assert.All(pages, page => Assert.NotEmpty(page.Steps));
        Assert.Contains(pages[^1].Steps, step => step.Section == "Downgrade");
        foreach (var statement in Statements(await File.ReadAllTextAsync(Guide("second-instance"), Cancellation)))
        {
            await database.AskAsync(statement, Cancellation);
        }

        foreach (var (name, step) in pages.SelectMany(page => page.Steps.Select(step => (page.Name, step))))
        {
            var typed = await machine.TypeAsync(step, Cancellation);

            var seen = $"{name}.md:{step.Line}: exit code {typed.ExitCode}\n$ {step.Script}\n{typed.Output}";
            Assert.True(typed.ExitCode == step.ExitCode, seen);
            var missing = ExpectedOutput.FirstMissing(step.Expected, typed.Output);
            Assert.True(missing is null, $"nowhere in the output: {missing}\n{seen}");
        }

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

    /// <summary>The statements that the page gives to the database administrator.</summary>
    private static string[] Statements(string page) =>
        page.Split("```sql\n")[1]
            .Split("```")[0]
            .Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static string Guide(string name) => In("docs", "guides", $"{name}.md");

    private static string In(params string[] path) => Path.Combine([Lab.Root, .. path]);
}
