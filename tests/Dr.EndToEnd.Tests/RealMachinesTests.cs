using Dr.EndToEnd.Tests.Kit;
using Dr.Sources.Etcd.Planning;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The same plan over ssh, on machines that boot, lose power and lose their links.</summary>
[Collection(Lanes.Machines)]
[Slow]
public sealed class RealMachinesTests(SharedLab labs, SharedPoint point)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_point_is_restored_over_ssh_onto_five_machines()
    {
        await using var machines = await RealMachines.OfAsync(await labs.GetAsync(), Cancellation);
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();

        using var run = machines.Begin(stage);
        var report = (await run.EndAsync(Cancellation)).AssertExitCode(0).Json;

        Assert.Equal(5, (int)report["etcd"]!["healthy"]!);
        await RestoredProof.HoldsAsync(machines.Keyspace, lost.Keys, Cancellation);
    }

    [Fact]
    public async Task Power_loss_in_any_step_is_reported_and_resumes_restore_all_five_members()
    {
        await using var machines = await RealMachines.OfAsync(await labs.GetAsync(), Cancellation);
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();
        await using var untouched = await Mount.ReadOnlyAsync(stage.Store, Cancellation);
        var (struck, node) = (new List<string>(), "");

        var run = machines.Begin(stage);
        while (await run.ReachesAsync(IsNew, Cancellation))
        {
            // why only one: the run gets no signal, and takes a minute to notice
            await (
                struck[^1] == EtcdSteps.Restore
                    ? machines.SilenceUnderAsync(run, node, Cancellation)
                    : machines.PowerOffUnderAsync(run, node, Cancellation)
            );
            var left = await run.EndAsync(Cancellation);
            await machines.PowerOnAsync(node, Cancellation);
            Assert.True(left.ExitCode is 1 or 3, $"{node} died in {struck[^1]}: {left.ExitCode}\n{left.Error}");
            Assert.Matches($"{node}|{Lab.Address(node)}", left.Reported);
            // a dead machine is not reported as slow
            Assert.DoesNotContain(HostTimeout.Wording, left.Reported, StringComparison.Ordinal);
            Assert.Contains("resume", left.Output, StringComparison.Ordinal);
            run.Dispose();
            run = machines.Resume(stage);
        }

        (await run.EndAsync(Cancellation)).AssertExitCode(0);
        run.Dispose();
        await RestoredProof.HoldsAsync(machines.Keyspace, lost.Keys, Cancellation);
        Assert.Empty(await machines.LeftBehindAsync(Cancellation));
        // one step needs no machine: it runs in parallel with one that does, and finishes before the next power cut
        string[] apart = [EtcdSteps.Inspect];
        var actions = await machines.ActionsAsync(stage, Cancellation);
        Assert.Equal(actions.Except(apart), struck.Except(apart).Order(StringComparer.Ordinal));

        await machines.Lab.DoAsync("power-off", "node2", Cancellation);
        await machines.PowerOnAsync("node2", Cancellation);
        await Waiting.UntilAsync(
            "the member on node2 is back",
            Waiting.WaitTimeout,
            async token => await machines.Keyspace.HealthyAsync(token) == 5,
            Cancellation
        );

        bool IsNew(ProgressLine line)
        {
            var words = line.Step.Split('@');
            if (line.Word != "begin" || struck.Contains(words[0]))
            {
                return false;
            }

            node = words.Length > 1 ? words[1] : Lab.Nodes[struck.Count % Lab.Nodes.Count];
            struck.Add(words[0]);
            return true;
        }
    }

    [Fact]
    public async Task A_restore_without_etcd_still_measures_its_machines_and_touches_no_others()
    {
        await using var machines = await RealMachines.OfAsync(await labs.GetAsync(), Cancellation);
        await using var stage = (await point.GetAsync()).Stage.Copy();
        await using var untouched = await Mount.ReadOnlyAsync(stage.Store, Cancellation);
        machines.MakeMasters();
        machines.Mislead("node1", "node2");

        var inspection = (await machines.CallAsync(stage, Cancellation, "preflight")).AssertExitCode(1).Json;
        var run = await machines.CallAsync(stage, Cancellation, "run", "latest", "--only", "services", "--yes");

        Assert.Equal(5, inspection["machines"]!["hosts"]!.AsArray().Count);
        Assert.Contains(inspection["findings"]!.AsArray(), finding => (string)finding!["code"]! == "host.elsewhere");
        run.AssertError(1, "answers as node1", "it is a different machine");
        Assert.Equal("", await machines.ShellAsync("node2", "ls -A /var/lib/dr", Cancellation));
    }

    [Fact]
    public async Task A_wrong_host_key_and_a_sudo_prompt_are_reported_with_a_hint_and_no_machine_is_changed()
    {
        await using var machines = await RealMachines.OfAsync(await labs.GetAsync(), Cancellation);
        await using var stage = (await point.GetAsync()).Stage.Copy();
        await using var untouched = await Mount.ReadOnlyAsync(stage.Store, Cancellation);
        var asks = $"hostKey: {machines.Lab.HostKey("node4")}, user: guest, sudo: true";
        string[] run = ["run", "latest", "--yes"];

        machines.Reach("node2", $"hostKey: {machines.Lab.HostKey("node3")}");
        machines.Reach("node4", asks);
        var inspection = (await machines.CallAsync(stage, Cancellation, "preflight")).AssertExitCode(1).Json;
        var stranger = await machines.CallAsync(stage, Cancellation, run);
        machines.Write();
        machines.Reach("node4", asks);
        var asking = await machines.CallAsync(stage, Cancellation, run);

        var reported = inspection["findings"]!
            .AsArray()
            .Where(finding => (string)finding!["severity"]! == "critical")
            .ToDictionary(finding => $"{finding!["code"]} {finding["subject"]}", finding => (string)finding!["hint"]!);
        string[] expected = ["host.unmeasured node2", "host.unmeasured node4"];
        Assert.Equal(expected, reported.Keys.Order(StringComparer.Ordinal));
        Assert.Contains("hostKey", reported[expected[0]], StringComparison.Ordinal);
        Assert.Contains("sudo without a password", reported[expected[1]], StringComparison.Ordinal);
        stranger.AssertError(1, "cannot reach node2", "hostKey");
        asking.AssertError(1, "cannot reach node4", "a password is required", "sudo without a password");
        foreach (var node in Lab.Nodes)
        {
            Assert.Equal("", await machines.ShellAsync(node, "ls -A /var/lib/dr", Cancellation));
        }
    }
}
