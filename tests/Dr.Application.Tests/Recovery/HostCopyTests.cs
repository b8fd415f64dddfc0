using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Tests.Hosts;
using Dr.Recovery.Running;

namespace Dr.Application.Tests.Recovery;

public sealed class HostCopyTests
{
    private readonly LocalHost _host = new("one", TimeProvider.System);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_host_gets_the_plan_once_then_only_updates_and_everything_again_if_its_copy_is_gone()
    {
        using var run = await ClaimedRun.BeginAsync(Cancellation);
        var copy = run.Over(_host);

        await WriteAsync("first");
        // why: the length is unchanged, so only resending the plan would remove the mark
        var marked = run.ReadCopy().Replace("production", "PRODUCTION");
        await File.WriteAllTextAsync(run.Copy, marked, Cancellation);
        var second = await WriteAsync("second");
        await copy.WriteAsync(Cancellation);
        var alive = run.ReadCopy();
        File.Delete(run.Copy);
        await WriteAsync("third");
        var whole = await WriteAsync("fourth");

        Assert.StartsWith(marked, second, StringComparison.Ordinal);
        Assert.Equal($"{second}\n", alive);
        Assert.Equal(["first", "second"], Steps(alive.Replace("PRODUCTION", "production")));
        Assert.Equal(["first", "second", "third", "fourth"], Steps(whole));

        async Task<string> WriteAsync(string step)
        {
            run.Note(step);
            await copy.WriteAsync(Cancellation);
            return run.ReadCopy();
        }

        IEnumerable<string> Steps(string text) =>
            RunCopy.Parse(text, run.Copy).Journal.Select(line => line.Split("\"step\":\"")[1].Split('"')[0]);
    }

    [Fact]
    public async Task A_link_cut_while_a_copy_is_sent_leaves_the_previous_copy_intact()
    {
        using var run = await ClaimedRun.BeginAsync(Cancellation);
        await run.Over(_host).WriteAsync(Cancellation);
        var whole = run.ReadCopy();

        // why: a remote program sees a cut link as the end of its input
        await run.Over(new ChangedHost(command => command with { Input = command.Input[..^9] }))
            .WriteAsync(Cancellation);

        Assert.NotEmpty(whole);
        Assert.Equal(whole, run.ReadCopy());
    }
}
