using System.Text.RegularExpressions;
using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The etcd runbooks, on machines that boot and on a cluster that Dr did not install.</summary>
[Collection(Lanes.Machines)]
[Slow]
public sealed class RunbookEtcdTests(SharedLab labs)
{
    private const string FromDisk = "No survivor answers";

    private const string Slow = "host.disk-slow";

    // member/add (after member/remove) and hosts/release (after member/verify) run while the machine is still off
    private static readonly string[] s_replacing =
    [
        "member/preflight",
        "member/fence@node4",
        "member/remove@node4",
        "member/start@node4",
        "member/promote@node4",
        "member/verify",
    ];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Members_quorum_and_older_data_are_restored_by_their_runbooks_and_newer_data_manually()
    {
        await using var machines = await RealMachines.OfAsync(await labs.GetAsync(), Cancellation);
        await using var members = LabCluster.Prepare(machines);
        await using var site = new SiteEtcd(machines);
        var keyspace = members.Keyspace;
        await site.InstallAsync(keyspace);
        string[] kept = ["node1", "node2", "node4"];
        var configuration = await Task.WhenAll(kept.Select(site.ConfigurationAsync));
        await using var plane = await ControlPlane.StartAsync(machines.Lab, members, null, Cancellation);
        (
            await plane.KubectlAsync(
                "node1",
                ["create", "secret", "generic", "letter", "--from-literal=text=kept"],
                Cancellation
            )
        ).Succeeded();
        // The pages require that, and the keys can then be compared. The unit stays enabled.
        await machines.ShellAsync("node1", "systemctl stop kube-apiserver", Cancellation);
        await using var stage = await members.CaptureAsync(plane, null, Cancellation);
        var captured = await keyspace.KeysAsync(Cancellation);
        await LastNight.ProveAsync(stage, Cancellation);
        await using var untouched = await Mount.ReadOnlyAsync(stage.Store, Cancellation);
        machines.Write([.. members.Tls]);
        var workstation = At(stage, machines, keyspace);

        // from here on every disk fails the profile, except in the runbooks, which have their own inventory
        machines.AskTooMuch();
        await Task.WhenAll(site.LoseDiskAsync("node4"), site.LoseMachineAsync("node5"));
        var keys = await WriteAsync(keyspace);
        Assert.Equal(captured.Count + 1, keys.Count);
        await ReplaceThroughPowerCutAsync(machines, stage, keyspace with { Endpoints = [keyspace.Endpoints[0]] });
        await RestoredProof.HoldsAsync(keyspace, keys, Cancellation);

        await site.LoseDiskAsync("node4");
        keys = await WriteAsync(keyspace);
        await IsRefusedBehindFirewallAsync(machines, stage);
        await PageRun.FollowAsync("one-member-lost", workstation, Cancellation);
        await RestoredProof.HoldsAsync(keyspace, keys, Cancellation);

        await LoseQuorumAsync(site);
        await PageRun.FollowAsync("etcd-quorum-lost", workstation, Cancellation, FromDisk);
        await RestoredProof.HoldsAsync(keyspace, keys, Cancellation);

        await ComeBackFromDiskAsync(machines, site, stage, workstation);
        await RestoredProof.HoldsAsync(keyspace, keys, Cancellation);

        string[] back = ["run", "latest", "--only", "etcd", "--in-place", "--yes", "--accept", $"{Slow}@node2"];
        var refused = await machines.CallAsync(stage, Cancellation, back);
        refused.AssertError(1, "node1", "node3", "node4", "node5", $"--accept {Slow}");
        Assert.DoesNotContain("node2", refused.Complaint, StringComparison.Ordinal);
        await RestoredProof.HoldsAsync(keyspace, keys, Cancellation);

        await PageRun.FollowAsync("data-rolled-back", workstation, Cancellation);
        await RestoredProof.HoldsAsync(keyspace, captured, Cancellation);

        await GoBackAsync(machines, keyspace, Path.GetFileName(stage.NewestRun));
        await RestoredProof.HoldsAsync(keyspace, keys, Cancellation);

        await site.PowerCycleAsync(keyspace);
        await site.AssertSettingsAsync(keyspace);
        Assert.Equal(configuration, await Task.WhenAll(kept.Select(site.ConfigurationAsync)));
        await plane.AwaitReadyAsync("node1", Cancellation);
        var letter = await plane.KubectlAsync(
            "node1",
            ["get", "secret/letter", "-o", "jsonpath={.data.text}"],
            Cancellation
        );
        Assert.Equal(Convert.ToBase64String("kept"u8), letter.Succeeded().Output);
    }

    /// <summary>The environment for the runbooks, with the inventory under the name that they use.</summary>
    private static Workstation At(Stage stage, RealMachines machines, Keyspace keyspace)
    {
        File.Copy(machines.Inventory, stage.File("inventory.yaml"));
        stage.Environment["ENDPOINTS"] = string.Join(',', keyspace.Endpoints);
        foreach (var (name, value) in keyspace.Access)
        {
            stage.Environment[name] = value;
        }

        var workstation = new Workstation(stage);
        workstation.MoveInto(machines.Lab);
        return workstation;
    }

    /// <summary>Writes to the surviving members.</summary>
    /// <returns>All their keys after the write.</returns>
    private static async Task<IReadOnlyList<string>> WriteAsync(Keyspace keyspace)
    {
        var living = keyspace with { Endpoints = [keyspace.Endpoints[0]] };
        await living.PutAsync("/registry/meanwhile", Cancellation);
        return await living.KeysAsync(Cancellation);
    }

    /// <summary>
    /// Replaces two members in one run, and cuts the power of one of their machines in every step. The other members keep serving, and the
    /// suggested command restores both.
    /// </summary>
    private static async Task ReplaceThroughPowerCutAsync(RealMachines machines, Stage stage, Keyspace living)
    {
        var replacing = ReplaceAsync();
        while (await Task.WhenAny(replacing, Task.Delay(TimeSpan.FromSeconds(1), Cancellation)) != replacing)
        {
            // why: a read needs a quorum, and fails after five seconds without one
            await living.KeysAsync(Cancellation);
        }

        await replacing;

        async Task ReplaceAsync()
        {
            string[] both = ["replace", "node4", "node5", "--inventory", machines.Inventory, "--yes", "--json"];
            // why: this simulates a new machine, where a boot does not start the old member with an empty disk
            await machines.ShellAsync("node4", "systemctl disable -q etcd", Cancellation);
            var ended = new HashSet<string>();
            // why: a short step may finish before the power is cut, and the run then continues with the next ones
            foreach (var step in s_replacing.Where(step => !ended.Contains(step)))
            {
                using var run =
                    step == s_replacing[0]
                        ? machines.Start(stage.Restore([.. both, "--accept", Slow]))
                        : machines.Resume(stage);
                var left = await PowerCut.AtAsync(machines, run, step, "node4", Cancellation);
                Assert.True(left.ExitCode is 1 or 3, $"node4 died in {step}: {left.ExitCode}\n{left.Error}");
                Assert.True(Regex.IsMatch(left.Reported, $"node4|{Lab.Address("node4")}"), $"{step}: {left.Reported}");
                Assert.Contains(
                    $"dr-restore resume {Path.GetFileName(stage.NewestRun)}",
                    left.Output,
                    StringComparison.Ordinal
                );
                ended.UnionWith(left.Progress.Where(line => line.Word == "end").Select(line => line.Step));
            }

            Assert.Contains(
                "(accepted)",
                (await machines.ResumeAsync(stage, Cancellation)).AssertExitCode(0).Output,
                StringComparison.Ordinal
            );
        }
    }

    /// <summary>A rejecting firewall is distinguished from a port that has no listener yet, before the dead member is removed.</summary>
    private static async Task IsRefusedBehindFirewallAsync(RealMachines machines, Stage stage)
    {
        // why: a killed preflight leaves such a listener on the port that the member needs
        const string Leave = """
            cd /run/systemd/system
            printf '[Socket]\nListenStream=2380\nAccept=yes\n' >dr-preflight-tcp-2380.socket
            printf '[Service]\nExecStart=-/bin/true\n' >dr-preflight-tcp-2380@.service
            systemctl daemon-reload; systemctl start dr-preflight-tcp-2380.socket
            """;
        const string Inspect = "ls -d /run/dr-preflight /run/systemd/system/dr-preflight-* 2>/dev/null";
        await machines.ShellAsync("node4", Leave, Cancellation);
        await machines.Lab.DoAsync(["block", "node4", "2380", "reject", "node1"], Cancellation);
        try
        {
            (await machines.CallAsync(stage, Cancellation, "replace", "node4", "--yes", "--accept", Slow)).AssertError(
                1,
                "step member/preflight",
                "TCP 2380 of ",
                "cannot be reached from node1: refused although something listens there"
            );
        }
        finally
        {
            await machines.Lab.DoAsync("heal", "node4", Cancellation);
        }

        Assert.Empty(await machines.ShellAsync("node4", Inspect, Cancellation));
    }

    private static Task LoseQuorumAsync(SiteEtcd site) =>
        Task.WhenAll(site.LoseDiskAsync("node1"), site.LoseMachineAsync("node3"), site.LoseDiskAsync("node5"));

    /// <summary>Restores from the disks of two survivors that no longer respond, following that section of the runbook.</summary>
    private static async Task ComeBackFromDiskAsync(
        RealMachines machines,
        SiteEtcd site,
        Stage stage,
        Workstation workstation
    )
    {
        await TypeAsync(machines, RealMachines.Kill("etcd"));
        var database = $"{machines.Lab.Disk("node2")}{SiteEtcd.Data}/member/snap/db";
        var survivor = await File.ReadAllBytesAsync(database, Cancellation);
        await File.WriteAllBytesAsync(stage.File("survivor.db"), survivor, Cancellation);
        await LoseQuorumAsync(site);

        await PageRun.FollowPartAsync("etcd-quorum-lost", FromDisk, workstation, Cancellation);

        var left = await File.ReadAllBytesAsync(stage.File("survivor.db"), Cancellation);
        Assert.True(left.AsSpan().SequenceEqual(survivor), "the only copy of the data was changed");
    }

    /// <summary>Rolls back to the old data manually, as docs/guides/restore-etcd.md describes.</summary>
    private static async Task GoBackAsync(RealMachines machines, Keyspace keyspace, string run)
    {
        await TypeAsync(machines, "systemctl stop etcd");
        await TypeAsync(
            machines,
            $"""
            for directory in {SiteEtcd.Data} {SiteEtcd.Wal} /var/lib/dr/etcd/data; do
              [ ! -e $directory.before-{run} ] || (mv $directory $directory.restored; mv -T $directory.before-{run} $directory)
            done
            systemctl enable -q --now etcd
            """
        );
        await SiteEtcd.AwaitHealthAsync(keyspace);
    }

    /// <summary>Runs the script on every machine.</summary>
    private static Task TypeAsync(RealMachines machines, string script) =>
        Task.WhenAll(Lab.Nodes.Select(node => machines.ShellAsync(node, script, Cancellation)));
}
