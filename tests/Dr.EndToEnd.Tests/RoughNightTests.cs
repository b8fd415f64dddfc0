using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Failures on real machines during a run. The run reports the cause, and the next command finishes the job.</summary>
[Collection(Lanes.Machines)]
[Slow]
public sealed class RoughNightTests(SharedLab labs, SharedPoint point)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_second_operator_is_refused_and_takes_over_once_the_terminal_of_the_first_has_closed()
    {
        await using var machines = await RealMachines.OfAsync(await labs.GetAsync(), Cancellation);
        await using var stage = (await point.GetAsync()).Stage.Copy();
        await using var other = stage.Copy();
        var before = Fingerprint(stage.Store);
        await using var untouched = await Mount.ReadOnlyAsync(other.Store, Cancellation);
        await machines.HoldToolAsync("node3", Cancellation);
        string[] words = ["run", "latest", "--inventory", machines.Inventory, "--yes", "--json"];
        using var first = machines.StartAt("desk-1", stage.Restore(words));
        await machines.AwaitHeldToolAsync("node3", Cancellation);
        var run = Path.GetFileName(Assert.Single(Directory.GetDirectories(stage.File("state/runs"))));

        using (var second = machines.StartAt("desk-2", other.Restore(words)))
        {
            (await second.EndAsync(Cancellation)).AssertError(11, "claimed", run, "desk-1");
        }

        Signals.Send(first.Id, Signals.HangUp);
        (await first.EndAsync(Cancellation)).AssertError(130, "resume", run);
        await machines.LetToolGoAsync("node3", Cancellation);
        await machines.LetTimePassAsync(Cancellation);
        string[] resume = ["resume", run, "--inventory", machines.Inventory, "--json"];
        using var third = machines.StartAt("desk-2", other.Restore(resume));
        var report = (await third.EndAsync(Cancellation)).AssertExitCode(0).Json;

        Assert.Equal(5, (int)report["etcd"]!["healthy"]!);
        Assert.Equal(5, await machines.Keyspace.HealthyAsync(Cancellation));
        Assert.Equal(before, Fingerprint(stage.Store));
    }

    [Fact]
    public async Task A_run_survives_bad_links_and_is_finished_by_resume_after_a_full_disk()
    {
        await using var machines = await RealMachines.OfAsync(await labs.GetAsync(), Cancellation);
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();
        var before = Fingerprint(stage.Store);
        await machines.HoldToolAsync("node2", Cancellation);
        await machines.Lab.DoAsync(["slow", "node4", "loss 10%"], Cancellation);
        await machines.Lab.DoAsync(["slow", "node5", "delay 200ms"], Cancellation);
        try
        {
            // why: one connection in a thousand is lost three times, and its port then appears blocked
            using (var full = machines.Begin(stage, "--accept", "network.slow,network.port-blocked"))
            {
                Assert.True(
                    await full.ReachesAsync("begin etcd/stage", Cancellation),
                    "it ended before it sent anything"
                );
                await machines.CutUnderAsync(full, "node3", TimeSpan.FromSeconds(20), Cancellation);
                // why: the tool is called once every machine has the snapshot
                await machines.AwaitHeldToolAsync("node2", Cancellation);
                await machines.ShellAsync("node2", "mount -t tmpfs -o size=64k tmpfs /var/lib/dr/etcd", Cancellation);
                await machines.LetToolGoAsync("node2", Cancellation);
                (await full.EndAsync(Cancellation)).AssertError(1, "node2", "no space left on device", "resume");
            }

            await machines.ShellAsync("node2", "umount /var/lib/dr/etcd", Cancellation);
            using var rest = machines.Resume(stage);
            Assert.True(
                await rest.ReachesAsync("begin etcd/quorum", Cancellation),
                "it ended before the members were started"
            );
            // why: four make a quorum, and the proof waits for the fifth
            await machines.CutUnderAsync(rest, "node3", TimeSpan.FromSeconds(20), Cancellation);
            (await rest.EndAsync(Cancellation)).AssertExitCode(0);
        }
        finally
        {
            await machines.Lab.DoAsync("heal", "node4", Cancellation);
            await machines.Lab.DoAsync("heal", "node5", Cancellation);
        }

        await RestoredProof.HoldsAsync(machines.Keyspace, lost.Keys, Cancellation);
        Assert.Empty(await machines.LeftBehindAsync(Cancellation));
        Assert.Equal(before, Fingerprint(stage.Store));
    }

    [Fact]
    public async Task A_slow_disk_is_refused_and_gets_its_member_once_the_finding_is_accepted()
    {
        await using var machines = await RealMachines.OfAsync(await labs.GetAsync(), Cancellation);
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();
        await using var untouched = await Mount.ReadOnlyAsync(stage.Store, Cancellation);
        machines.AskFor("{want: 25ms, must: 60ms}");
        await machines.Lab.DoAsync(["slow-disk", "node2", "8"], Cancellation);
        try
        {
            var refused = await machines.CallAsync(stage, Cancellation, "run", "latest", "--yes");
            refused.AssertError(1, "of node2:", "--accept host.disk-slow");
            Assert.Equal("", await machines.ShellAsync("node2", "ls -A /var/lib/dr", Cancellation));

            // why on all hosts: their shared disk may be busy
            var made = await machines.CallAsync(
                stage,
                Cancellation,
                "run",
                "latest",
                "--yes",
                "--accept",
                "host.disk-slow"
            );
            Assert.Matches(@"of node2:[^""]*\(accepted\)", made.AssertExitCode(0).Output);
        }
        finally
        {
            await machines.Lab.DoAsync("heal", "node2", Cancellation);
        }

        await RestoredProof.HoldsAsync(machines.Keyspace, lost.Keys, Cancellation);
    }

    /// <summary>Every file with its size and modification time.</summary>
    private static IReadOnlyList<string> Fingerprint(string folder) =>
        [
            .. new DirectoryInfo(folder)
                .EnumerateFiles("*", SearchOption.AllDirectories)
                .Select(file => $"{file.FullName} {file.Length} {file.LastWriteTimeUtc:O}")
                .Order(StringComparer.Ordinal),
        ];
}
