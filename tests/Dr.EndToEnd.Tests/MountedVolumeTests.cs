using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>CSI volumes on real kubelets. The storage class <c>replicated</c> is lost with the nodes, and <c>external</c> survives.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class MountedVolumeTests : IAsyncDisposable
{
    private const string Fill = """
        mkdir files; head -c 3000000 /dev/urandom >files/random; echo word >'files/a b'; ln files/random files/hard; ln -s random files/soft
        chown -R 1234:2345 files; chmod 2750 files; chown 999:999 .; chmod 770 .
        """;

    // A pod that starts on an empty volume writes the file `log`.
    private const string Digest = "stat -c '%u:%g %a' . && ls && tar --sort=name --numeric-owner -c files | sha256sum";

    private readonly KubeadmSite _site = new() { HasApiServer = true };

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_deleted_namespace_and_a_copy_get_their_files_before_a_pod_starts()
    {
        await _site.CreateAsync("1", "--no-endpoint");
        using var driver = _site.StartDriver();
        await _site.ApplyAsync("shop.yaml");
        var (photos, archive) = await FillAsync();
        await _site.LabAsync("ssh", "1", "echo local >/srv/shop/file");
        await _site.ProtectAsync();
        var newer = await InVolumeAsync("media", "archive", $"echo newer >files/late; {Digest}");
        await _site.KubectlAsync("delete", "namespace", "media");

        Assert.Equal(
            ["media/archive kept", "media/photos reached"],
            (await RowsAsync(0, "restore namespace/media --from latest")).Order()
        );
        Assert.Equal((photos, newer), await DigestsAsync("media"));

        // A killed run leaves the copy's claims held, and a new run takes them over.
        await _site.KillAfterAsync(
            "dr-restore restore namespace/media --from latest --as copy --kubeconfig admin.conf --yes",
            "objects/claims"
        );
        Assert.Equal(
            ["media/archive reached", "media/photos reached"],
            (await RowsAsync(0, "restore namespace/media --from latest --as copy")).Order()
        );
        Assert.Equal((photos, archive), await DigestsAsync("copy"));
        Assert.Equal((photos, newer), await DigestsAsync("media"));

        await _site.KubectlAsync("-n", "media", "delete", "deployment", "gallery", "--cascade=foreground");
        Assert.Equal(["media/archive kept"], await RowsAsync(0, "restore pvc/media/archive --from latest"));
        Assert.Equal(
            ["media/archive reached"],
            await RowsAsync(0, "restore pvc/media/archive deploy/gallery -n media --from latest --overwrite")
        );
        Assert.Equal((photos, archive), await DigestsAsync("media"));

        (await RestoreAsync("restore namespace/shop --as moved --storage-class shop=missing")).AssertError(
            2,
            "storage class missing"
        );
        await RowsAsync(0, "restore namespace/shop --from latest --as moved --storage-class shop=replicated");
        Assert.Equal(
            "local old v1",
            await _site.EventuallyAsync(
                "kubectl",
                "-n",
                "moved",
                "exec",
                "db-0",
                "--",
                "wget",
                "-qO-",
                "http://127.0.0.1"
            )
        );
        Assert.Empty(await _site.KubectlAsync("-n", "kube-system", "get", "pvc", "-o", "name"));
        Assert.DoesNotContain("dr-fill", await _site.KubectlAsync("get", "pods", "-A"), StringComparison.Ordinal);

        // The hook stands for a long copy, during which the pod is replaced. The new pod has no file /stall.
        var configuration = await File.ReadAllTextAsync(_site.File("dr.yaml"), Cancellation);
        await File.WriteAllTextAsync(
            _site.File("dr.yaml"),
            configuration.Replace(
                "types: all",
                "types: all\n      hooks: [{namespace: media, claim: photos, before: [sh, -c, '[ ! -e /stall ] || { touch /started; sleep 600; }']}]",
                StringComparison.Ordinal
            ),
            Cancellation
        );
        await _site.KubectlAsync("-n", "media", "exec", "deploy/gallery", "--", "touch", "/stall");
        var backup = _site.RunAsync("dr-service backup prod");
        await _site.EventuallyAsync("kubectl", "-n", "media", "exec", "deploy/gallery", "--", "ls", "/started");
        await _site.KubectlAsync("-n", "media", "delete", "pods", "--all", "--timeout=60s");
        (await backup).AssertExitCode(0);
    }

    [Fact]
    public async Task A_rebuild_refills_lost_storage_once_its_driver_runs_and_leaves_surviving_storage_untouched()
    {
        await _site.CreateAsync("1");
        await _site.KeepRecordsAsync();
        string photos,
            newer,
            record;
        using (_site.StartDriver())
        {
            (photos, _) = await FillAsync();
            record = await _site.RecordOfAsync("media", "photos");
            await _site.ProtectAsync();
            newer = await InVolumeAsync("media", "archive", $"echo newer >files/late; sync -f .; {Digest}");
            await _site.LoseAsync(2);
        }

        Directory.Delete(_site.File("storage/replicated"), recursive: true);
        (await _site.RunAsync("dr-service prove prod")).AssertExitCode(0);
        (
            await _site.RunAsync(
                $"dr-restore inventory latest --control-planes {KubeadmSite.Addresses(2)} --to new.yaml"
            )
        ).AssertExitCode(0);
        const string Run = "dr-restore run latest --inventory new.yaml --yes --json";
        (await _site.RunAsync(Run.Replace(" --json", "", StringComparison.Ordinal))).AssertError(
            2,
            "external",
            "replicated",
            "volumes.refill"
        );
        var inventory = await File.ReadAllTextAsync(_site.File("new.yaml"), Cancellation);
        await File.WriteAllTextAsync(
            _site.File("new.yaml"),
            inventory
                .Replace("refill: []", "refill: [replicated]", StringComparison.Ordinal)
                .Replace("reattach: []", "reattach: [external]", StringComparison.Ordinal),
            Cancellation
        );

        // The run is killed while it waits for the driver.
        using (var program = RunningProgram.Start(_site.Call(Run)))
        {
            Assert.True(
                await program.ReachesAsync(
                    progress => progress.Text.StartsWith("media/photos: waiting", StringComparison.Ordinal),
                    Cancellation
                )
            );
            await program.KillAsync(Cancellation);
        }

        Assert.DoesNotContain("media/photos", await _site.KubectlAsync("get", "pv"), StringComparison.Ordinal);
        using var driver = _site.StartDriver();
        var report = (await _site.RunAsync($"dr-restore resume {_site.NewestRun} --json")).AssertExitCode(0).Json;

        Assert.Equal(["default/data-db-0 reached", "media/photos reached", "media/archive kept"], Rows(report));
        Assert.Empty(RebuildReport.Problems(report));
        await _site.DeleteRecordAsync(record);
        Assert.Equal((photos, newer), await DigestsAsync("media", machine: 2));
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private static string[] Rows(JsonNode report) =>
        [
            .. report["rows"]!
                .AsArray()
                .Where(row => $"{row!["part"]}" == "volumes")
                .Select(row => $"{row!["name"]} {(row["isKept"] is null ? row["state"] : "kept")}"),
        ];

    private Task<ProgramResult> RestoreAsync(string line) =>
        _site.RunAsync($"dr-restore {line} --kubeconfig admin.conf --yes");

    private async Task<string[]> RowsAsync(int exitCode, string line) =>
        Rows((await RestoreAsync($"{line} --json")).AssertExitCode(exitCode).Json);

    private async Task<(string Photos, string Archive)> FillAsync()
    {
        await _site.ApplyAsync("csi.yaml");
        await _site.EventuallyAsync("kubectl", "-n", "media", "exec", "deploy/gallery", "--", "ls", "/archive/log");
        await InVolumeAsync("media", "photos", $"rm log; {Fill}");
        await InVolumeAsync("media", "archive", $"rm log; {Fill}");
        return await DigestsAsync("media");
    }

    private async Task<(string Photos, string Archive)> DigestsAsync(string space, int machine = 1)
    {
        // The pod sleeps after it has looked at its volumes.
        await _site.EventuallyAsync("kubectl", "-n", space, "exec", "deploy/gallery", "--", "pidof", "sleep");
        return (
            await InVolumeAsync(space, "photos", Digest, machine),
            await InVolumeAsync(space, "archive", Digest, machine)
        );
    }

    private async Task<string> InVolumeAsync(string space, string claim, string script, int machine = 1)
    {
        var volume = await _site.KubectlAsync("-n", space, "get", "pvc", claim, "-o", "jsonpath={.spec.volumeName}");
        return await _site.LabAsync(
            "ssh",
            $"{machine}",
            $"set -eo pipefail; cd /var/lib/kubelet/pods/*/volumes/*/{volume}/mount; {script}"
        );
    }
}
