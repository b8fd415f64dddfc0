using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary><c>kill -9</c> of <c>dr-service backup</c> leaves a complete point or none, and does not affect the next run.</summary>
public sealed class KilledBackupTests(SharedSource source)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact, Slow]
    public async Task A_backup_killed_in_any_step_leaves_a_complete_point_or_none()
    {
        await using var stage = await source.StageAsync();
        var lines = (await stage.BackUpAsync(Cancellation)).AssertExitCode(0).Progress;
        Assert.True(lines.Count > 8, $"a backup tells {lines.Count} lines only");
        for (var line = 0; line < lines.Count; line++)
        {
            // why: a step ends as the next one begins
            if (lines[line] is { Word: "end", Step: not "commit" })
            {
                continue;
            }

            Forget(stage);
            using (var backup = RunningProgram.Start(stage.Service("backup", Stage.Cluster)))
            {
                Assert.True(await backup.ReachesAsync(line, Cancellation), $"it told less than {line} lines");
                Assert.Equal(137, (await backup.KillAsync(Cancellation)).ExitCode);
            }

            var left = await StoreProof.HoldsOnlyWholePointsAsync(stage, Cancellation);
            Assert.InRange(left.Count, lines[line].Point == "end commit" ? 1 : 0, 1);
        }

        // why: like each run before it, it starts at once, while the lease of the killed run is still fresh
        (await stage.BackUpAsync(Cancellation)).AssertExitCode(0);
    }

    [Fact]
    public async Task A_backup_killed_mid_stream_leaves_no_point()
    {
        await using var stage = await source.StageAsync();
        var cluster = await source.GetAsync();
        await using var members = await SlowMembers.StalledAsync(cluster, 0.95, Cancellation);
        stage.Configure(settings => settings with { Endpoints = members.Endpoints });
        using (var backup = RunningProgram.Start(stage.Service("backup", Stage.Cluster)))
        {
            await members.StandStillAsync(Cancellation);
            Assert.Equal(137, (await backup.KillAsync(Cancellation)).ExitCode);
        }

        members.GoOn();
        Assert.Empty(await StoreProof.HoldsOnlyWholePointsAsync(stage, Cancellation));
        await StoreProof.NextBackupIsUndisturbedAsync(stage, [], Cancellation);
    }

    // why: each round checks only what its own kill left; otherwise the rounds would verify more and more points
    private static void Forget(Stage stage)
    {
        foreach (var folder in Directory.GetDirectories(Path.Combine(stage.Store, Stage.Cluster, "points")))
        {
            Directory.Delete(folder, recursive: true);
        }

        // Otherwise the next backup reports that those points vanished.
        File.Delete(stage.File($"state/points/{Stage.Cluster}.json"));
    }
}
