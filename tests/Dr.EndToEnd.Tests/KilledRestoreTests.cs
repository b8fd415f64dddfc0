using Dr.EndToEnd.Tests.Kit;
using Dr.Sources.Etcd.Planning;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>
/// <c>kill -9</c> of <c>dr-restore run</c> at every step: no member runs on a partial data directory, and <c>resume</c> finishes the job.
/// </summary>
[Slow]
public sealed class KilledRestoreTests(SharedPoint point)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_restore_killed_at_every_step_leaves_no_partial_data_and_resume_restores_all_five_members()
    {
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();
        var left = new List<WholeData>();

        var last = await KilledRun.OfAsync(
            stage,
            async () => left.Add(await WholeData.FindAsync(stage, Cancellation)),
            Cancellation
        );

        Assert.Equal(5, (int)last.AssertExitCode(0).Json["etcd"]!["healthy"]!);
        await RestoredProof.HoldsAsync(new Keyspace(stage.Machines.Endpoints), lost.Keys, Cancellation);
        Assert.Contains(left, data => data.Directories.Count == 0);
        Assert.Contains(left, data => data.Directories.Count == 5);
        foreach (var data in left)
        {
            await data.IsStillUsedAsync(Cancellation);
        }

        Assert.All(stage.Machines.DataDirectories, data => Assert.Empty(LeftBeside(data)));
    }

    // A fixed sample of the sweep above, for the default tier.
    [Fact]
    public async Task A_restore_killed_while_restoring_members_is_finished_by_resume()
    {
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();
        using (var restore = RunningProgram.Start(stage.RunOf()))
        {
            Assert.True(await restore.ReachesAsync(line => line.Step.StartsWith(EtcdSteps.Restore), Cancellation));
            (await restore.KillAsync(Cancellation)).AssertExitCode(137);
        }

        var resumed = await stage.Restore("resume", Path.GetFileName(stage.NewestRun), "--json").RunAsync(Cancellation);

        Assert.Equal(5, (int)resumed.AssertExitCode(0).Json["etcd"]!["healthy"]!);
        await RestoredProof.HoldsAsync(new Keyspace(stage.Machines.Endpoints), lost.Keys, Cancellation);
    }

    private static IEnumerable<string> LeftBeside(string data) =>
        Directory.GetFileSystemEntries(Path.GetDirectoryName(data)!).Where(entry => entry != data);
}
