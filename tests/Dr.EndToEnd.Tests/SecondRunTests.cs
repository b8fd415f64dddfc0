using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Of two concurrent runs, one does the work, and the other reports which run that is (exit code 11).</summary>
public sealed class SecondRunTests(SharedSource source, SharedPoint point)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_second_concurrent_backup_is_refused_and_the_first_succeeds()
    {
        await using var stage = await source.StageAsync();
        var cluster = await source.GetAsync();
        await using var proxies = await SlowMembers.StalledAsync(cluster, 0.5, Cancellation);
        stage.Configure(settings => settings with { Endpoints = proxies.Endpoints });
        using var first = RunningProgram.Start(stage.Service("backup", Stage.Cluster));
        await proxies.StandStillAsync(Cancellation);

        var second = await stage.BackUpAsync(Cancellation);

        second.AssertError(11, "another run holds the lock", Stage.Cluster, $"process {first.Id}");
        Assert.Equal(11, (int)second.Json["error"]!["code"]!);
        proxies.GoOn();
        (await first.EndAsync(Cancellation)).AssertExitCode(0);
        Assert.Single(await StoreProof.HoldsOnlyWholePointsAsync(stage, Cancellation));
    }

    [Fact, Slow]
    public async Task Two_backups_started_at_the_same_time_never_both_run()
    {
        await using var stage = await source.StageAsync();
        var both = await Task.WhenAll(stage.BackUpAsync(Cancellation), stage.BackUpAsync(Cancellation));
        Assert.Contains(0, both.Select(result => result.ExitCode));
        Assert.All(both, result => Assert.Contains(result.ExitCode, new[] { 0, 11 }));
        var points = await StoreProof.HoldsOnlyWholePointsAsync(stage, Cancellation);
        Assert.Equal(both.Count(result => result.ExitCode == 0), points.Count);
    }

    [Fact, Slow]
    public async Task A_second_restore_onto_the_same_machines_is_refused_and_the_first_succeeds()
    {
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();
        stage.Machines.Write(HeldTools.In(stage));
        using var first = RunningProgram.Start(stage.RunOf());
        Assert.True(await first.ReachesAsync("end etcd/claim", Cancellation));
        Assert.True(await first.ReachesAsync("begin etcd/restore@node-1", Cancellation));

        // why: a run that is not refused would block at the gate, like the first one
        var second = await stage
            .RunOf()
            .RunAsync(Cancellation)
            .WaitAsync(Waiting.WaitTimeout, TimeProvider.System, Cancellation);

        var run = Path.GetFileName(
            Directory.GetDirectories(stage.File("state/runs")).Order(StringComparer.Ordinal).First()
        );
        second.AssertError(11, "claimed", run);
        HeldTools.LetGo(stage);
        (await first.EndAsync(Cancellation)).AssertExitCode(0);
        await RestoredProof.HoldsAsync(new Keyspace(stage.Machines.Endpoints), lost.Keys, Cancellation);
    }
}
