using Dr.Application.Recovery;
using Dr.Modules.Restores;
using Dr.Randomness;
using Dr.Runs;
using Dr.Testing.Servers;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Application.Tests.Recovery;

public sealed class RunCopiesTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>The run may still reach the database, and two runs would then load it.</summary>
    [Fact]
    public async Task A_run_cut_off_from_all_hosts_stops_before_another_machine_may_resume_it()
    {
        using var run = await ClaimedRun.BeginAsync(Cancellation);
        var clock = new FakeTimeProvider();
        var setup = new RestoreSetup("", clock, new SystemRandomSource(), new Progress<RunEvent>());
        await using var copies = new RunCopies(run.Plan, run.Folder, setup, Cancellation);

        await AnswerAsync("first");
        clock.Advance(TimeSpan.FromSeconds(40));
        await AnswerAsync("second");
        clock.Advance(TimeSpan.FromSeconds(40));
        var before = copies.Token.IsCancellationRequested;
        clock.Advance(RunCopies.Dead);

        Assert.False(before);
        Assert.True(copies.IsCutOff && copies.Token.IsCancellationRequested);

        async Task AnswerAsync(string step)
        {
            // why two: a host that has received the second note has acknowledged the first
            foreach (var note in new[] { $"{step} one", $"{step} other" })
            {
                run.Note(note);
                copies.Report(new RunEvent(note, RunEventKind.Ended, ""));
                await Waiting.UntilAsync(
                    "the host has it",
                    Waiting.WaitTimeout,
                    _ => Task.FromResult(run.ReadCopy().Contains(note, StringComparison.Ordinal)),
                    Cancellation
                );
            }
        }
    }
}
