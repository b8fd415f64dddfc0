using Dr.Infrastructure.CommandLine.Progress;
using Dr.Runs;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Infrastructure.Tests.CommandLine;

public sealed class LiveProgressTests
{
    [Fact]
    public async Task Title_and_figures_of_a_step_share_one_line_of_80_columns()
    {
        var clock = new FakeTimeProvider();
        using var text = new StringWriter();
        var console = TextWriter.Synchronized(text);
        var environment = Unattended.At("/", clock) with { Error = console, IsErrorTerminal = true, Width = 80 };
        await using var progress = await LiveProgress.CreateAsync(environment);

        progress.Report(
            new RunEvent(
                "seal",
                RunEventKind.Started,
                "read dr/production/points/20261122T020000Z-7f3a9c/etcd/snapshot.db back",
                0,
                800L << 20
            )
        );
        clock.Advance(TimeSpan.FromSeconds(12));
        progress.Report(new RunEvent("seal", RunEventKind.Progressed, "", 300L << 20));

        await Waiting.UntilAsync(
            "the figures are drawn",
            Waiting.WaitTimeout,
            _ => Task.FromResult(Drawn().Contains("300", StringComparison.Ordinal)),
            CancellationToken.None
        );
        Assert.Matches("read .*snapshot.db back.*300.* MiB of 800.* MiB", Drawn());

        string Drawn()
        {
            // A synchronized writer locks itself.
            lock (console)
            {
                return text.ToString();
            }
        }
    }
}
