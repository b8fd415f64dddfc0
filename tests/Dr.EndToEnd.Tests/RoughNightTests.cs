using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Failures on real machines during a run. The run reports the cause, and the next command finishes the job.</summary>
[Collection(Lanes.Machines)]
[Slow]
public sealed class RoughNightTests(SharedLab labs, SharedPoint point)
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_second_operator_is_refused_and_takes_over_once_the_terminal_of_the_first_has_closed()
    {
        await using var machines = await RealMachines.OfAsync(await labs.GetAsync(), Stop);
        await using var stage = (await point.GetAsync()).Stage.Copy();
        await using var other = stage.Copy();
        var before = Fingerprint(stage.Store);
        await using var untouched = await Mount.ReadOnlyAsync(other.Store, Stop);
        await machines.HoldToolAsync("node3", Stop);
        string[] words = ["run", "latest", "--inventory", machines.Inventory, "--yes", "--json"];
        using var first = machines.StartAt("desk-1", stage.Restore(words));
        await machines.AwaitHeldToolAsync("node3", Stop);
        var run = Path.GetFileName(Assert.Single(Directory.GetDirectories(stage.File("state/runs"))));

        using (var second = machines.StartAt("desk-2", other.Restore(words)))
        {
            (await second.EndAsync(Stop)).AssertError(11, "claimed", run, "desk-1");
        }

        Signals.Send(first.Id, Signals.HangUp);
        (await first.EndAsync(Stop)).AssertError(130, "resume", run);
        await machines.LetToolGoAsync("node3", Stop);
        await machines.LetTimePassAsync(Stop);
        string[] resume = ["resume", run, "--inventory", machines.Inventory, "--json"];
        using var third = machines.StartAt("desk-2", other.Restore(resume));
        var report = (await third.EndAsync(Stop)).AssertExitCode(0).Json;

        Assert.Equal(5, (int)report["etcd"]!["healthy"]!);
        Assert.Equal(5, await machines.Keyspace.HealthyAsync(Stop));
        Assert.Equal(before, Fingerprint(stage.Store));
    }

    [Fact]
    public async Task A_run_survives_bad_links_and_is_finished_by_resume_after_a_full_disk()
    {
        await using var machines = await RealMachines.OfAsync(await labs.GetAsync(), Stop);
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();
        var before = Fingerprint(stage.Store);
        await machines.HoldToolAsync("node2", Stop);
        await machines.Lab.DoAsync(["slow", "node4", "loss 10%"], Stop);
        await machines.Lab.DoAsync(["slow", "node5", "delay 200ms"], Stop);
        try
        {
            // why: one connection in a thousand is lost three times, and its port then appears blocked
            using (var full = machines.Begin(stage, "--accept", "network.slow,network.port-blocked"))
            {
                Assert.True(await full.ReachesAsync("begin etcd/stage", Stop), "it ended before it sent anything");
                await machines.CutUnderAsync(full, "node3", TimeSpan.FromSeconds(20), Stop);
                // why: the tool is called once every machine has the snapshot
                await machines.AwaitHeldToolAsync("node2", Stop);
                await machines.ShellAsync("node2", "mount -t tmpfs -o size=64k tmpfs /var/lib/dr/etcd", Stop);
                await machines.LetToolGoAsync("node2", Stop);
                (await full.EndAsync(Stop)).AssertError(1, "node2", "no space left on device", "resume");
            }

            await machines.ShellAsync("node2", "umount /var/lib/dr/etcd", Stop);
            using var rest = machines.Resume(stage);
            Assert.True(await rest.ReachesAsync("begin etcd/quorum", Stop), "it ended before the members were started");
            // why: four make a quorum, and the proof waits for the fifth
            await machines.CutUnderAsync(rest, "node3", TimeSpan.FromSeconds(20), Stop);
            (await rest.EndAsync(Stop)).AssertExitCode(0);
        }
        finally
        {
            await machines.Lab.DoAsync("heal", "node4", Stop);
            await machines.Lab.DoAsync("heal", "node5", Stop);
        }

        await RestoredProof.HoldsAsync(machines.Keyspace, lost.Keys, Stop);
        Assert.Empty(await machines.LeftBehindAsync(Stop));
        Assert.Equal(before, Fingerprint(stage.Store));
    }

    [Fact]
    public async Task A_slow_disk_is_refused_and_gets_its_member_once_the_finding_is_accepted()
    {
        await using var machines = await RealMachines.OfAsync(await labs.GetAsync(), Stop);
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();
        await using var untouched = await Mount.ReadOnlyAsync(stage.Store, Stop);
        machines.AskFor("{want: 25ms, must: 60ms}");
        await machines.Lab.DoAsync(["slow-disk", "node2", "8"], Stop);
        try
        {
            var refused = await machines.CallAsync(stage, Stop, "run", "latest", "--yes");
            refused.AssertError(1, "of node2:", "--accept host.disk-slow");
            Assert.Equal("", await machines.ShellAsync("node2", "ls -A /var/lib/dr", Stop));

            // why on all hosts: their shared disk may be busy
            var made = await machines.CallAsync(stage, Stop, "run", "latest", "--yes", "--accept", "host.disk-slow");
            Assert.Matches(@"of node2:[^""]*\(accepted\)", made.AssertExitCode(0).Output);
        }
        finally
        {
            await machines.Lab.DoAsync("heal", "node2", Stop);
        }

        await RestoredProof.HoldsAsync(machines.Keyspace, lost.Keys, Stop);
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
