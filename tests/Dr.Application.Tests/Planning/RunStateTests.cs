using Dr.Recovery.Running;
using Dr.Runs;

namespace Dr.Application.Tests.Planning;

public sealed class RunStateTests
{
    // why: without memoization this test does not finish
    [Fact]
    public void Steps_become_ready_in_order_however_many_hosts_wait_for_one_another()
    {
        var plan = Plans.Of() with { Steps = Plans.Crowd() };
        var state = new RunState(plan, [], _ => false);
        var rounds = new List<int>();

        while (state.TakeReady() is { Count: > 0 } ready)
        {
            rounds.Add(ready.Count);
            foreach (var step in ready)
            {
                state.End(new JournalEntry(Plans.Now, step.Id, RunEventKind.Ended, "", 0));
            }
        }

        Assert.Equal(Enumerable.Repeat(100, 10), rounds);
    }

    [Fact]
    public void A_step_that_a_resume_finds_done_keeps_its_earlier_duration()
    {
        var plan = Plans.Of();
        JournalEntry Ended(double seconds) =>
            new(Plans.Now, plan.Steps[0].Id, RunEventKind.Ended, $"after {seconds} s", seconds);
        var state = new RunState(plan, [Ended(3600)], _ => true);

        state.End(Ended(0));

        Assert.Equal((3600.0, "after 0 s"), (state.Ended()[0].Seconds, state.Ended()[0].Text));
    }
}
