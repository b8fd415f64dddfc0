using Dr.Errors;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Machines.Planning;
using Dr.Sources.MySql.Planning;

namespace Dr.Application.Tests.Planning;

/// <summary>A database restore that fails while an etcd restore succeeds.</summary>
public sealed class IndependentStepsTests : IDisposable
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    private readonly string _runs = Directory.CreateTempSubdirectory("dr-runs-").FullName;
    private readonly List<string> _calls = [];
    private readonly RestorePlan _plan = Plans.Of() with
    {
        Steps =
        [
            Step(MySqlSteps.Load),
            Step(EtcdSteps.Stage),
            Step(EtcdSteps.Start, EtcdSteps.Stage),
            Step(ServicesSteps.Start, MySqlSteps.Load),
        ],
    };

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_runs, recursive: true);

    [Fact]
    public async Task A_failure_is_reported_at_once_independent_steps_continue_and_a_resume_runs_only_the_rest()
    {
        var (folder, failures) = (RunFolder.Create(_runs, _plan), new Failures());
        // why: the etcd step keeps running until the database has failed
        var run = Run(failures, load: Fail("disk full"), stage: stop => failures.First.WaitAsync(s_timeout, stop));

        await Assert.ThrowsAsync<DrException>(() => run.ExecuteAsync(_plan, folder, Cancellation));
        var first = _calls.Order(StringComparer.Ordinal).ToList();
        _calls.Clear();
        await Run(failures).ExecuteAsync(_plan, folder, Cancellation);

        Assert.Equal([EtcdSteps.Stage, EtcdSteps.Start, MySqlSteps.Load], first);
        Assert.Equal([MySqlSteps.Load, ServicesSteps.Start], _calls);
        var reported = await failures.First;
        Assert.Equal((MySqlSteps.Load, "disk full; hint: mend disk full"), (reported.Step, reported.Text));
    }

    [Fact]
    public async Task All_failures_are_reported_with_their_fixes_and_one_resume_hint()
    {
        var run = Run(new Failures(), load: Fail("disk full"), stage: Fail("link lost"));

        var error = await Assert.ThrowsAsync<DrException>(() =>
            run.ExecuteAsync(_plan, RunFolder.Create(_runs, _plan), Cancellation)
        );

        Assert.Equal(["disk full", "link lost"], Reported(error.Message).Order());
        Assert.Equal(["disk full", "link lost"], Reported(error.Hint).Order());
        Assert.Equal(2, error.Hint.Split("dr-restore resume").Length);

        static IEnumerable<string> Reported(string text) =>
            new[] { "disk full", "link lost" }.Where(why => text.Contains(why, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Cancelling_a_run_reports_its_earlier_failures()
    {
        var failures = new Failures();
        using var stop = new CancellationTokenSource();
        var run = Run(
            failures,
            load: Fail("disk full"),
            stage: async cancelled =>
            {
                await failures.First.WaitAsync(s_timeout, cancelled);
                await stop.CancelAsync();
            }
        );

        var error = await Assert.ThrowsAsync<DrException>(() =>
            run.ExecuteAsync(_plan, RunFolder.Create(_runs, _plan), stop.Token)
        );

        Assert.Equal(ErrorCode.Cancelled, error.Code);
        Assert.Contains("disk full", error.Message, StringComparison.Ordinal);
    }

    private static RestoreStep Step(string action, params IReadOnlyList<string> after) =>
        new(action, action, action, after, "");

    private static Func<CancellationToken, Task> Fail(string why) =>
        _ => throw new DrException(ErrorCode.Failed, why, $"mend {why}");

    private RestoreRun Run(
        IProgress<RunEvent> progress,
        Func<CancellationToken, Task>? load = null,
        Func<CancellationToken, Task>? stage = null
    )
    {
        return new RestoreRun(
            [
                Action(MySqlSteps.Load, load),
                Action(EtcdSteps.Stage, stage),
                Action(EtcdSteps.Start, null),
                Action(ServicesSteps.Start, null),
            ],
            TimeProvider.System,
            progress
        );

        FakeAction Action(string name, Func<CancellationToken, Task>? work) =>
            new(name, _calls, work: work is null ? null : (_, stop) => work(stop));
    }

    /// <summary>Waits until the first failed step is reported.</summary>
    private sealed class Failures : IProgress<RunEvent>
    {
        private readonly TaskCompletionSource<RunEvent> _first = new();

        public Task<RunEvent> First => _first.Task;

        public void Report(RunEvent value)
        {
            if (value.Kind == RunEventKind.Failed)
            {
                _first.TrySetResult(value);
            }
        }
    }
}
