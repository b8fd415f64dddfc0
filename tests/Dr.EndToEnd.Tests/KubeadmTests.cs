using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>The cluster that <c>kubeadm init</c> builds without options: one control plane and no control-plane endpoint.</summary>
[Slow]
public sealed class KubeadmTests : IAsyncDisposable
{
    private const string Encryption = "/etc/kubernetes/encryption/config.yaml";
    private const string Hook = """
        {labels: {app: db}, before: [sh, -c, 'echo before $HOSTNAME >>/data/hooks'], after: [sh, -c, 'echo "$0" >>/data/hooks', "after '$x'"]}
        """;

    private readonly KubeadmSite _site = new();

    [Fact]
    public async Task Four_commands_rebuild_it_on_another_machine_with_the_encryption_that_was_added_by_hand()
    {
        await _site.CreateAsync("1", "--no-endpoint", "--encrypt-in-manifest");
        await _site.ProtectAsync();
        (await _site.RunAsync("dr-service check")).AssertExitCode(0);
        var volume = await _site.VolumeAsync(1);
        await AssertKilledBackupEndsItsHookAsync();
        await AssertSystemdPathIsRefusedAsync();
        await AssertMissingFileIsNoticedAsync();

        await _site.LoseAsync(2);
        var inventory = (
            await _site.RunAsync(
                $"dr-restore inventory latest --control-planes {KubeadmSite.Addresses(2)} --to inventory.yaml --json"
            )
        ).AssertExitCode(0);
        AssertSchemaIsBeside("dr");
        AssertSchemaIsBeside("inventory");
        File.Move(_site.File("keys/recovery.age"), _site.File("safe.age"));
        (await _site.RunAsync("dr-restore run latest --inventory inventory.yaml --yes")).AssertError(
            12,
            "recovery identity"
        );
        File.Move(_site.File("safe.age"), _site.File("keys/recovery.age"));
        var report = (await _site.RunAsync("dr-restore run latest --inventory inventory.yaml --yes --json"))
            .AssertExitCode(0)
            .Json;

        Assert.Equal("10.78.0.12:6443", (string?)inventory.Json["endpoint"]);
        Assert.Empty(RebuildReport.Problems(report));
        Assert.Equal(volume, await _site.VolumeAsync(2));
        // The pod has started once on each machine, and found its files on the second.
        Assert.Matches(
            @"^[^\n]+\n[^\n]+ files hooks starts$",
            await _site.KubectlAsync("exec", "db-0", "--", "cat", "/data/starts")
        );
        Assert.Equal(
            ("passed", 4, 4),
            (
                (string?)report["kubeadm"]!["probe"],
                (int)report["kubeadm"]!["controlPlanePods"]!["ready"]!,
                (int)report["kubeadm"]!["workloads"]!["ready"]!
            )
        );
        await _site.AssertWorkloadAnswersAsync();
        Assert.Equal(
            "node/node2",
            await _site.KubectlAsync("get", "nodes", "-l", "example.org/tier=gold", "-o", "name")
        );
        Assert.Contains(
            "GOGC",
            await _site.LabAsync("ssh", "2", "cat /etc/kubernetes/manifests/kube-apiserver.yaml"),
            StringComparison.Ordinal
        );
        Assert.Equal("node2", await _site.NodesAsync());
        Assert.Equal(
            "",
            await _site.LabAsync(
                "ssh",
                "2",
                "grep -rls 'Written by Dr' /etc/systemd; ls /var/lib/dr/.dr | grep -vxE 'kubeadm.yaml|patches'; true"
            )
        );
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private async Task AssertKilledBackupEndsItsHookAsync()
    {
        var stop = TestContext.Current.CancellationToken;
        var configuration = (await File.ReadAllTextAsync(_site.File("dr.yaml"), stop)).Replace(
            "    volumes:\n",
            $"    volumes:\n      hooks: [{Hook}]\n",
            StringComparison.Ordinal
        );
        await File.WriteAllTextAsync(_site.File("dr.yaml"), configuration, stop);
        await File.WriteAllTextAsync(
            _site.File("slow.yaml"),
            configuration.Replace("\nstore:\n", "\nstore:\n  bandwidth: 2MiB\n", StringComparison.Ordinal),
            stop
        );
        await _site.LabAsync("ssh", "1", "head -c 100M /dev/urandom >/srv/data/large");

        using (var backup = RunningProgram.Start(_site.Call("dr-service backup prod --config slow.yaml")))
        {
            await _site.EventuallyAsync("ssh", "1", "pgrep -x restic");
            await backup.KillAsync(stop);
        }

        await _site.EventuallyAsync(
            "ssh",
            "1",
            "! pgrep -x restic && grep after /srv/data/hooks && [ \"$(ls -A /var/lib/dr | grep -v ^dr-node)\" = restic ]"
        );
        await _site.LabAsync("ssh", "1", "rm /srv/data/large");
        (await _site.RunAsync("dr-service backup prod")).AssertExitCode(0);
        var captured = await _site.RunAsync("dr-restore get latest volumes:default/data-db-0/hooks");
        Assert.Equal("before db-0\nafter '$x'\nbefore db-0", captured.AssertExitCode(0).Output.Trim());
    }

    private async Task AssertSystemdPathIsRefusedAsync()
    {
        await File.WriteAllTextAsync(
            _site.File("unit.yaml"),
            "cluster: prod\nhosts: [{name: node1, kind: ssh, address: 10.78.0.11}]\n",
            TestContext.Current.CancellationToken
        );

        (await _site.RunAsync("dr-restore plan latest --inventory unit.yaml --in-place")).AssertError(
            1,
            "/etc/kubernetes/manifests/etcd.yaml",
            "dr-restore inventory"
        );
    }

    private void AssertSchemaIsBeside(string name)
    {
        var schema = $"{name}.schema.json";
        Assert.Equal($"# yaml-language-server: $schema=./{schema}", File.ReadLines(_site.File($"{name}.yaml")).First());
        Assert.Contains("properties", File.ReadAllText(_site.File(schema)), StringComparison.Ordinal);
    }

    // This leaves a newer, partial point, which `latest` must pass over.
    private async Task AssertMissingFileIsNoticedAsync()
    {
        await _site.LabAsync("ssh", "1", $"rm {Encryption}");

        var check = await _site.RunAsync("dr-service check --json");
        var backup = await _site.RunAsync("dr-service backup prod --json");

        var failed = Assert.Single(check.Json["items"]!.AsArray(), item => !(bool)item!["passed"]!);
        Assert.Contains(Encryption, $"{failed!["text"]}", StringComparison.Ordinal);
        Assert.Equal(["kubeadm"], backup.AssertExitCode(3).Json["missing"]!.AsArray().Select(source => $"{source}"));
    }
}
