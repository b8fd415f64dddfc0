using Dr.Restore;
using Dr.Segments;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Tests.Databases;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Logs;

/// <summary>Bad days in a seeded order, and then restores to random moments. DR_SEED chooses another seed.</summary>
public abstract class AnyMomentTests(SharedApiServer servers, string version) : LogSite(servers)
{
    private const int Moments = 50;

    // The gaps take about a tenth of the time on two idle cores, and more on a busy machine.
    private const int MinRestored = Moments * 2 / 3;

    // The times in which the database existed. Between them, it was being restored.
    private readonly List<TimeRange> _lives = [];

    // From each fault until the log continues a backup again. A gap lasts until that backup ends, however slow this machine is.
    private readonly List<TimeRange> _faults = [];
    private Random _random = null!;
    private PatroniPair _pair = null!;
    private DateTimeOffset _started;

    [Fact, Slow]
    public async Task Each_moment_has_exactly_the_rows_that_were_committed_by_then_or_is_in_the_reported_gap_of_a_fault()
    {
        var seed = int.Parse(Environment.GetEnvironmentVariable("DR_SEED") ?? version, provider: null);
        _random = new(seed);
        await AddClaimAsync("db-0");
        await AddClaimAsync("db-1");
        await InstallOnNodeAsync(version);
        await using var pair = _pair = await PatroniPair.StartAsync(Fixture, version, seed);
        await pair.AwaitAsync();
        StartService();
        await CatchUpAsync();
        _started = Now;

        Func<Task>[] days =
        [
            pair.RestartAsync,
            pair.RestartAsync,
            pair.SwitchOverAsync,
            () => pair.FailOverAsync(false),
            () => pair.FailOverAsync(true),
            IdleAsync,
            IdleAsync,
            LoseStoreAsync,
            LoseServiceAsync,
            RestoreAsync,
            RestoreAsync,
            Fixture.BackUpAsync,
        ];
        _random.Shuffle(days);
        foreach (var day in days)
        {
            await PauseAsync(20 + (20 * _random.NextDouble()));
            await LiveThroughAsync(day);
        }

        _lives.Add(new(_started, Now));
        await CatchUpAsync();
        await KillServiceAsync();
        await pair.KillAsync();
        await AssertMomentsAsync();
    }

    private static void Report(string line) => TestContext.Current.TestOutputHelper?.WriteLine(line);

    private async Task LiveThroughAsync(Func<Task> day)
    {
        var before = await CatchUpAsync();
        Report($"{before} {day.Method.Name}");
        await day();
        await _pair.AwaitAsync();
        var after = await CatchUpAsync();
        if (day.Method.Name is not (nameof(IdleAsync) or nameof(Fixture.BackUpAsync)))
        {
            _faults.Add(
                new(
                    DateTimeOffset.Parse(before, formatProvider: null),
                    DateTimeOffset.Parse(after, formatProvider: null)
                )
            );
        }
    }

    private async Task AssertMomentsAsync()
    {
        var covered = (await Fixture.RunAsync(0, "dr-restore list --json")).Json["covered"]!.AsArray();
        Report($"{covered}");
        var restored = 0;
        for (var slice = 0; slice < Moments; slice++)
        {
            var moment = MomentAt((slice + _random.NextDouble()) / Moments);
            if (await RestoreAsync(moment) is { } refusal)
            {
                Assert.True(
                    refusal.Contains("is not certain", StringComparison.Ordinal)
                        || !covered.Any(window =>
                            (DateTimeOffset)window!["from"]! <= moment && moment <= (DateTimeOffset)window["until"]!
                        ),
                    refusal
                );
                Assert.True(_faults.Any(fault => fault.Since < moment && moment < fault.Until), refusal);
                continue;
            }

            Assert.Contains(await _pair.ReadRestoredAsync(), _pair.StatesAt(moment));
            restored++;
        }

        Report($"{restored} of {Moments} moments were restored");
        Assert.InRange(restored, MinRestored, Moments);
        await Fixture.ProveAsync(0);
    }

    private DateTimeOffset MomentAt(double fraction)
    {
        var left = TimeSpan.FromSeconds(fraction * _lives.Sum(life => (life.Until - life.Since).TotalSeconds));
        var index = 0;
        for (; left > _lives[index].Until - _lives[index].Since; index++)
        {
            left -= _lives[index].Until - _lives[index].Since;
        }

        return CaptureEntry.Truncate(_lives[index].Since + left);
    }

    /// <returns>The error if the moment is not covered; otherwise null.</returns>
    private async Task<string?> RestoreAsync(DateTimeOffset moment)
    {
        var run = await Fixture.Programs.RunAsync(
            RestoreProgram.RunAsync,
            RestoreAt(RestoreMoment.Text(moment)).Split(' ')[1..]
        );
        Report($"{RestoreMoment.Text(moment)}: exit code {run.ExitCode} {(run.ExitCode == 10 ? run.Error : "")}");
        if (run.ExitCode == 10)
        {
            return run.Error;
        }

        // Dr warns that it cannot reset the state of Patroni in etcd.
        Assert.True(
            run.ExitCode == 3 && run.Json["rows"]!.AsArray().All(row => (DateTimeOffset?)row!["moment"] == moment),
            $"{run}"
        );
        await Fixture.ShellAsync("rm -r db-?.before-*");
        return null;
    }

    private async Task RestoreAsync()
    {
        _lives.Add(new(_started, Now));
        await _pair.KillAsync();
        DateTimeOffset moment;
        do
        {
            moment = MomentAt(_random.NextDouble());
        } while (await RestoreAsync(moment) is not null);

        await Fixture.ShellAsync("touch shared/idle");
        await _pair.StartAgainAsync();
        await _pair.AwaitAsync();
        await UntilAsync(
            "the writer finds the restored rows",
            () => _pair.StatesAt(moment).Contains(_pair.StatesAt(Now)[^1])
        );
        await Fixture.ShellAsync("rm shared/idle");
        _started = Now;
    }

    private Task IdleAsync() => Fixture.ShellAsync("touch shared/idle; sleep 15; rm shared/idle");

    private Task LoseStoreAsync() => Fixture.ShellAsync("mv store away; sleep 20; rm -rf store; mv -T away store");

    private async Task LoseServiceAsync()
    {
        await KillServiceAsync();
        await PauseAsync(8);
        await _pair.RestartAsync();
        await PauseAsync(8);
        StartService();
    }
}

public sealed class AnyMomentOf15Tests(SharedApiServer servers) : AnyMomentTests(servers, "15");

public sealed class AnyMomentOf18Tests(SharedApiServer servers) : AnyMomentTests(servers, "18");
