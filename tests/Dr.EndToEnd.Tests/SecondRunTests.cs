using Dr.EndToEnd.Tests.Kit;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Of two concurrent runs, one does the work, and the other reports which run that is (exit code 11).</summary>
public sealed class SecondRunTests(SharedSource source, SharedPoint point)
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_second_concurrent_backup_is_refused_and_the_first_succeeds()
    {
        await using var stage = await source.StageAsync();
        var cluster = await source.GetAsync();
        await using var proxies = await SlowMembers.StalledAsync(cluster, 0.5, Stop);
        stage.Configure(settings => settings with { Endpoints = proxies.Endpoints });
        using var first = RunningProgram.Start(stage.Service("backup", Stage.Cluster));
        await proxies.StandStillAsync(Stop);

        var second = await stage.BackUpAsync(Stop);

        second.AssertError(11, "another run holds the lock", Stage.Cluster, $"process {first.Id}");
        Assert.Equal(11, (int)second.Json["error"]!["code"]!);
        proxies.GoOn();
        (await first.EndAsync(Stop)).AssertExitCode(0);
        Assert.Single(await StoreProof.HoldsOnlyWholePointsAsync(stage, Stop));
    }

    [Fact]
    public async Task Two_backups_started_at_the_same_time_never_both_run()
    {
        await using var stage = await source.StageAsync();
        var both = await Task.WhenAll(stage.BackUpAsync(Stop), stage.BackUpAsync(Stop));
        Assert.Contains(0, both.Select(one => one.ExitCode));
        Assert.All(both, one => Assert.Contains(one.ExitCode, new[] { 0, 11 }));
        var points = await StoreProof.HoldsOnlyWholePointsAsync(stage, Stop);
        Assert.Equal(both.Count(one => one.ExitCode == 0), points.Count);
    }

    [Fact]
    public async Task A_second_restore_onto_the_same_machines_is_refused_and_the_first_succeeds()
    {
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();
        stage.Machines.Write(HeldTools.In(stage));
        using var first = RunningProgram.Start(stage.RunOf());
        Assert.True(await first.ReachesAsync("end etcd/claim", Stop));
        Assert.True(await first.ReachesAsync("begin etcd/restore@node-1", Stop));

        // why: a run that is not refused would block at the gate, like the first one
        var second = await stage.RunOf().RunAsync(Stop).WaitAsync(Waiting.WaitTimeout, TimeProvider.System, Stop);

        var run = Path.GetFileName(
            Directory.GetDirectories(stage.File("state/runs")).Order(StringComparer.Ordinal).First()
        );
        second.AssertError(11, "claimed", run);
        HeldTools.LetGo(stage);
        (await first.EndAsync(Stop)).AssertExitCode(0);
        await RestoredProof.HoldsAsync(new Keyspace(stage.Machines.Endpoints), lost.Keys, Stop);
    }
}
