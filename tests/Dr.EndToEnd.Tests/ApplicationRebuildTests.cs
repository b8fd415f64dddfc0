using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>A site is rebuilt over a slow link, on machines with the old names. The restored pods are assigned to those at once.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class ApplicationRebuildTests : IAsyncDisposable
{
    private const string Run = "dr-restore run latest --inventory new.yaml --yes";

    private readonly KubeadmSite _site = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string Packs => _site.File("buckets/points/dr/prod/volumes/namespaces/broken/volumes/data");

    // One test, because the lab takes minutes to start.
    [Fact]
    public async Task Each_application_starts_with_its_own_data_and_not_before_despite_a_kill_a_reboot_and_a_damaged_volume()
    {
        await _site.CreateAsync("1");
        (
            await StockTools.RunAsync(Path.Combine(Lab.Root, "eng/s3.sh"), ["minio"], cancellationToken: Cancellation)
        ).Succeeded();
        using var bucket = RunningProgram.Start(Script("bucket.sh", "serve", _site.File("buckets")));
        await ProtectAsync();
        var digests = await OnBothAsync("sha256sum /srv/*/content");
        await LoseAsync();

        await RefuseSmallDiskAsync();
        await KillAndRebootAsync();

        await LimitAsync("10gbit");
        Directory.Move(Packs, _site.File("packs"));
        var partial = await ResumeAsync(3);
        Assert.Equal(
            ["broken"],
            Applications(partial).Where(each => each["answeredAt"] is null).Select(each => $"{each["name"]}")
        );
        Assert.Contains("volumes.restore-failed broken/data-app-0", RebuildReport.Problems(partial));
        Assert.Equal(["disk content", "early content", "media content"], await StartsAsync());

        Directory.Move(_site.File("packs"), Packs);
        var report = await ResumeAsync(0);
        Assert.Equal(["broken content", "disk content", "early content", "media content"], await StartsAsync());
        Assert.Equal(digests, await OnBothAsync("sha256sum /srv/*/content"));
        Assert.Empty(await OnBothAsync("find /srv -name '.dr-*' -o -name '*.closed-*'"));
        var seconds = Applications(report).ToDictionary(each => $"{each["name"]}", each => (double)each["seconds"]!);
        Assert.Equal(["early", "broken", "default", "disk", "media"], seconds.Keys);
        Assert.InRange(seconds["default"], (double)report["controlPlaneSeconds"]!, seconds["media"]);
        Assert.InRange(seconds["broken"], seconds["media"], (double)report["seconds"]!);
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private static IEnumerable<JsonNode> Applications(JsonNode report) => report["applications"]!.AsArray()!;

    private async Task ProtectAsync()
    {
        await _site.LabAsync("up", "2");
        await _site.LabAsync("join", "2");
        string[] applications =
        [
            "early 1 hostPath 1",
            "broken 2 local 2",
            "disk 2 hostPath 150",
            "media 1 hostPath 200",
        ];
        await Task.WhenAll(
            applications.Select(async line =>
                (await Script("application.sh", line.Split(' ')).RunAsync(Cancellation)).AssertExitCode(0)
            )
        );
        await RunAsync(
            0,
            "dr-service init --discover --kubeconfig admin.conf --name prod --store-s3 s3://points/dr --store-endpoint http://127.0.0.1:9000 --to dr.yaml --yes"
        );
        await RunAsync(0, "dr-service backup prod");
    }

    // A mount point cannot be replaced with a link. On a worker its PersistentVolume waits, and on a control plane it is restored first.
    private async Task LoseAsync()
    {
        await _site.LoseAsync(1, 2);

        foreach (var (machine, name) in new[] { ("1", "early"), ("2", "disk") })
        {
            await _site.LabAsync(
                "ssh",
                machine,
                $"mkdir -p /disk /srv/{name} && echo /disk /srv/{name} none bind >>/etc/fstab && mount /srv/{name}"
            );
        }

        await RunAsync(
            0,
            $"dr-restore inventory latest --control-planes {KubeadmSite.Addresses(1)} --workers {KubeadmSite.Addresses(2)} --to new.yaml"
        );

        // Longer than the kubelet's longest pause between two attempts to mount a volume.
        await File.AppendAllTextAsync(_site.File("new.yaml"), "  readyTimeout: 150s\n", Cancellation);
    }

    private async Task RefuseSmallDiskAsync()
    {
        await _site.LabAsync("ssh", "2", "mount -t tmpfs -o size=100m small /srv/disk");
        (await _site.RunAsync(Run)).AssertError(
            1,
            "disk/data-app-0",
            "100.0 MiB free",
            "--accept host.disk-small@node2"
        );
        await _site.LabAsync("ssh", "2", "umount /srv/disk");
    }

    private async Task KillAndRebootAsync()
    {
        await LimitAsync("16mbit");
        using (var run = RunningProgram.Start(_site.Call(Run)))
        {
            await run.ReachesAsync("end volumes/close", Cancellation);
            Directory.Move(Packs, _site.File("packs"));
            var isServing = await run.ReachesAsync(
                line =>
                    line.Text.StartsWith(
                        "serving: default, early; NOT restored: broken; waiting for data: disk (",
                        StringComparison.Ordinal
                    ),
                Cancellation
            );
            TestContext.Current.TestOutputHelper?.WriteLine((await run.KillAsync(Cancellation)).Error);
            Assert.True(isServing);
        }

        Directory.Move(_site.File("packs"), Packs);
        await _site.LabAsync("off", "1", "2");
        await _site.LabAsync("up", "1", "2");

        // The first line is that of the lost site.
        await _site.EventuallyAsync("ssh", "1", "[ $(wc -l </srv/data/starts) -ge 3 ]");
        await _site.EventuallyAsync("ssh", "1", "journalctl -b -u kubelet | grep /srv/media");
        await _site.EventuallyAsync("ssh", "2", "journalctl -b -u kubelet | grep 'NodeAffinity check failed'");
        Assert.Equal(["early content"], await StartsAsync());

        var backup = RebuildReport.Problems((await RunAsync(3, "dr-service backup prod --json")).Json);
        Assert.Contains("volumes.not-captured media/data-app-0", backup);
        Assert.Contains("volumes.not-captured disk/data-app-0", backup);
    }

    private async Task<JsonNode> ResumeAsync(int exitCode) =>
        (await RunAsync(exitCode, $"dr-restore resume {_site.NewestRun} --json")).Json;

    private async Task LimitAsync(string rate) =>
        (await Script("bucket.sh", "limit", rate).RunAsync(Cancellation)).AssertExitCode(0);

    private Task<string[]> StartsAsync() => OnBothAsync("touch /var/log/starts && cat /var/log/starts");

    private async Task<string[]> OnBothAsync(string script) =>
        [
            .. (await Task.WhenAll(_site.LabAsync("ssh", "1", script), _site.LabAsync("ssh", "2", script)))
                .SelectMany(output => output.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                .Distinct()
                .Order(StringComparer.Ordinal),
        ];

    private ProgramCall Script(string name, params string[] arguments) =>
        new(Path.Combine(Path.GetDirectoryName(Lab.KubeadmScript)!, name), _site.Folder, arguments)
        {
            Prefix = [Lab.KubeadmScript, "exec"],
            Environment = new Dictionary<string, string> { ["DR_LAB"] = _site.Environment["DR_LAB"] },
        };

    private async Task<ProgramResult> RunAsync(int exitCode, string line)
    {
        var result = await _site.RunAsync(line);
        TestContext.Current.TestOutputHelper?.WriteLine($"{line}\n{result.Error}");
        return result.AssertExitCode(exitCode);
    }
}
