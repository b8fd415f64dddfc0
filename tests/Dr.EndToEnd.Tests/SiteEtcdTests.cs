using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>A cluster that Dr did not install is restored with its account and settings.</summary>
[Collection(Lanes.Machines)]
[Slow]
public sealed class SiteEtcdTests(SharedLab labs)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_generated_inventory_rebuilds_the_captured_cluster_on_new_machines_whose_disks_are_late()
    {
        const string LateDisk = """
            printf '[Unit]\nDefaultDependencies=no\n[Service]\nType=oneshot\nExecStart=/bin/sh -c "sleep 15; mount --bind /disk /var/lib/etcd"\n[Install]\nWantedBy=multi-user.target\n' >/etc/systemd/system/late.service
            rm -rf /var/lib/etcd; install -d -o etcd /disk /var/lib/etcd; mount --bind /disk /var/lib/etcd; systemctl enable -q late
            """;
        await using var machines = await RealMachines.OfAsync(await labs.GetAsync(), Cancellation);
        await using var members = LabCluster.Prepare(machines);
        await using var site = new SiteEtcd(machines);
        await using var stage = await InstallAsync(machines, members, site);
        await RunAsync(stage.Service("backup", Stage.Cluster), 0);
        var keys = await members.Keyspace.KeysAsync(Cancellation);
        await Task.WhenAll(Lab.Nodes.Select(site.LoseMachineAsync));
        try
        {
            await ShellAsync(machines, LateDisk);
            var addresses = string.Join(',', Lab.Nodes.Select(Lab.Address));
            await RunAsync(stage.Restore("inventory", "latest", "--etcd", addresses, "--ssh-user", "root"), 0);
            File.Copy(members.Certificates.AuthorityFile, stage.File("etcd-ca.pem"));
            File.Copy(members.Certificates.CertificateFile, stage.File("etcd-client.pem"));
            File.Copy(members.Certificates.KeyFile, stage.File("etcd-client.key"));

            await RunAsync(stage.Restore("run", "latest", "--inventory", "inventory.yaml", "--yes"), 0);
            await site.PowerCycleAsync(members.Keyspace);

            await RestoredProof.HoldsAsync(members.Keyspace, keys, Cancellation);
            await site.AssertSettingsAsync(members.Keyspace);
            Assert.Contains(
                ".wal",
                await machines.ShellAsync("node2", "ls /disk/wal", Cancellation),
                StringComparison.Ordinal
            );
        }
        finally
        {
            await ShellAsync(
                machines,
                $"{RealMachines.Kill("etcd")}; systemctl disable -q late; umount /var/lib/etcd; rm -rf /disk"
            );
        }
    }

    [Fact]
    public async Task The_inventory_overrides_a_kept_unit_and_stale_survivors_are_reported()
    {
        await using var machines = await RealMachines.OfAsync(await labs.GetAsync(), Cancellation);
        await using var members = LabCluster.Prepare(machines);
        await using var site = new SiteEtcd(machines);
        await using var stage = await InstallAsync(machines, members, site);
        var keyspace = members.Keyspace;
        var keys = await keyspace.KeysAsync(Cancellation);
        var staleRevision = await keyspace.RevisionAsync(Cancellation);
        await CaptureWithoutTwoMembersAsync(machines, stage, keyspace);
        await Task.WhenAll(site.LoseDiskAsync("node3"), site.LoseMachineAsync("node4"), site.LoseMachineAsync("node5"));
        await Task.WhenAll(Lab.Nodes.Skip(2).Select(site.DropPeerConnectionsAsync));
        await Task.WhenAll(Lab.Nodes.Take(2).Select(node => machines.Lab.DoAsync("heal", node, Cancellation)));
        await machines.ShellAsync("node2", "systemctl restart --no-block etcd", Cancellation);
        // The account cannot read the key on one of the new machines.
        await machines.ShellAsync(
            "node5",
            $"chown root {LabCluster.Pki}/server.key; chmod 600 {LabCluster.Pki}/server.key",
            Cancellation
        );
        machines.Write();
        (await machines.CallAsync(stage, Cancellation, "plan", "latest", "--in-place")).AssertError(1, "etcd.tls");
        machines.Write([.. members.Tls, "maxRequestBytes: 5000000"]);
        await machines.ShellAsync(
            "node3",
            "echo '/disk /var/lib/etcd none bind,nofail 0 0' >>/etc/fstab",
            Cancellation
        );
        var refused = await machines.CallAsync(stage, Cancellation, "run", "--from-survivors", "--in-place", "--yes");
        await machines.ShellAsync("node3", "sed -i '$d' /etc/fstab", Cancellation);
        refused.AssertError(1, "/var/lib/etcd is not mounted on node3");
        var survivor = keyspace with { Endpoints = [keyspace.Endpoints[0]] };
        Assert.Equal(staleRevision, await survivor.RevisionAsync(Cancellation));

        var report = (await machines.CallAsync(stage, Cancellation, "run", "--from-survivors", "--in-place", "--yes"))
            .AssertExitCode(3)
            .Json;

        Assert.Equal(
            ["etcd older", "settings of node5 notRestored"],
            report["rows"]!
                .AsArray()
                .Where(row => $"{row!["state"]}" != "reached")
                .Select(row => $"{row!["name"]} {row["state"]}")
        );
        Assert.Contains(
            report["findings"]!.AsArray(),
            finding => Describe(finding) == "etcd.unit-overridden node1, node2, node3"
        );
        await site.PowerCycleAsync(keyspace);
        await RestoredProof.HoldsAsync(keyspace, keys, Cancellation);
        const string Limit =
            "journalctl -o cat _PID=$(systemctl show -P MainPID etcd) | grep -o '\"max-request-bytes\":[0-9]*' | tail -n 1";
        Assert.All(await ShellAsync(machines, Limit), limit => Assert.Equal("\"max-request-bytes\":5000000\n", limit));
        Assert.Equal(
            "etcd 750\n",
            await machines.ShellAsync("node1", $"stat -c '%U %a' {SiteEtcd.Data}", Cancellation)
        );
    }

    private static string Describe(JsonNode? finding) => $"{finding!["code"]} {finding["subject"]}";

    private static async Task CaptureWithoutTwoMembersAsync(RealMachines machines, Stage stage, Keyspace keyspace)
    {
        await Task.WhenAll(Lab.Nodes.Take(2).Select(node => machines.Lab.DoAsync("cut", node, Cancellation)));
        await (keyspace with { Endpoints = [keyspace.Endpoints[2]] }).PutAsync("/later", Cancellation);
        await RunAsync(stage.Service("backup", Stage.Cluster), 3);
    }

    private static async Task<Stage> InstallAsync(RealMachines machines, LabCluster members, SiteEtcd site)
    {
        await site.InstallAsync(members.Keyspace);
        await members.Keyspace.PutAsync("/before", Cancellation);
        var (stage, lab) = (Stage.Create(members.Urls), machines.Lab);
        stage.Configure(settings => settings with { Etcd = [$"tls: {{{members.Client}}}", "ssh: {user: root}"] });
        // Stands in for the operator's SSH configuration.
        var ssh = Path.Combine(Directory.CreateDirectory(stage.File("bin")).FullName, "ssh");
        File.WriteAllText(
            ssh,
            $"#!/bin/sh\nexec /usr/bin/ssh -F {Path.GetDirectoryName(lab.Ssh)}/config -i {lab.IdentityFile} \"$@\"\n"
        );
        File.SetUnixFileMode(ssh, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        stage.Environment["PATH"] = $"{stage.File("bin")}:{Environment.GetEnvironmentVariable("PATH")}";
        stage.Environment["XDG_RUNTIME_DIR"] = lab.RuntimeFolder;
        stage.Prefix = lab.Inside();
        return stage;
    }

    private static async Task RunAsync(ProgramCall call, int exitCode) =>
        (await call.RunAsync(Cancellation)).AssertExitCode(exitCode);

    private static Task<string[]> ShellAsync(RealMachines machines, string script) =>
        Task.WhenAll(Lab.Nodes.Select(node => machines.ShellAsync(node, script, Cancellation)));
}
