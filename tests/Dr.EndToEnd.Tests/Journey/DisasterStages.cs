using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;

namespace Dr.EndToEnd.Tests.Journey;

/// <summary>The stages from the loss of all machines to a protected cluster.</summary>
internal sealed class DisasterStages(JourneySite site)
{
    private const int ControlPlane = 3;
    private const int Worker = 4;
    private const int Rescuer = 8;

    private Dictionary<string, DateTimeOffset> _issues = [];
    private DateTimeOffset _copied;
    private string[] _shop = [];
    private string _volume = "";

    private KubeadmSite Cluster => site.Cluster;

    /// <summary>The power fails while Gitea takes writes. Only the kit and the copy are left, on a medium that keeps no modes.</summary>
    public async Task LoseSiteAsync()
    {
        await Cluster.KubectlAsync("-n", "shop", "create", "configmap", "later");
        _shop = await site.Shop.ReadStateAsync();
        _volume = await Cluster.VolumeAsync(1);
        _issues = await site.Shop.ReportUntilAsync(
            "loss",
            async () =>
            {
                _copied = await site.AwaitCoveredAsync("--store offsite");
                await Cluster.LabAsync("off", $"{site.Machine.Number}", "1", "2");
            }
        );

        var disk = Cluster.WrittenDiskOf(site.Machine.Number);
        var safe = Cluster.File("safe.tar");
        await Cluster.LabAsync(
            "exec",
            "tar",
            "-cf",
            safe,
            "--mode=a+rwX",
            "-C",
            $"{disk}/root",
            "rescue-kit.tar",
            "-C",
            $"{disk}/mnt",
            "offsite"
        );
        await Cluster.LoseAsync(ControlPlane, Worker);
        Directory.Delete(Cluster.File("storage/replicated"), recursive: true);
        await Task.WhenAll(
            LoadImageAsync("gitea", ControlPlane),
            LoadImageAsync("mariadb", ControlPlane),
            LoadImageAsync("postgres", Worker)
        );
        await site.MoveAsync(Rescuer, ControlPlane);
        await site.Machine.ReceiveAsync($"cat {safe}", "tar -xC /mnt && mv /mnt/rescue-kit.tar .");
    }

    public async Task RebuildAsync()
    {
        site.User.Examples["10.0.1.11,10.0.1.12,10.0.1.13"] = KubeadmSite.Addresses(ControlPlane);
        site.User.Examples["10.0.1.21"] = KubeadmSite.Addresses(Worker);
        site.User.Examples["latest-proven"] = "latest-proven --store offsite";

        await site.Tutorial.RunNextAsync("dr-restore inventory");
        await site.User.RunAsync(@"sed -i 's/refill: \[\]/refill: [replicated]/' inventory.yaml");
        site.Screens.Compare(
            "rebuild-plan",
            await site.User.RunAsync(
                "dr-restore plan latest-proven --store offsite --inventory inventory.yaml --at now"
            )
        );
        site.Screens.Compare("rebuild", await site.Tutorial.RunNextAsync("dr-restore run"));

        await site.AssertHasIssuesAsync(_issues, _copied);
        Assert.Equal(_shop, await site.Shop.ReadStateAsync());
        await site.Blog.AssertWholeAsync();
        Assert.Equal(_volume, await Cluster.VolumeAsync(ControlPlane));
        Assert.EndsWith(" lab-word", await Cluster.EventuallyAsync("check"), StringComparison.Ordinal);
    }

    public async Task ProtectAgainAsync()
    {
        site.User.Examples["10.0.1.11"] = KubeadmSite.Addresses(ControlPlane);
        var before = await site.User.RunAsync("dr-restore show latest --id --store offsite");
        await site.User.RunAsync("mkdir /mnt/recovery-points");

        await site.Tutorial.RunNextAsync("init --kit", exitCode: 3);
        // The kit has the schedule in which the journey has postponed the proofs.
        await site.User.RunAsync("sed -i 's/{proof: [^,]*, /{/' /etc/dr/dr.yaml");
        await site.User.RunAsync("as-dr-service dr-service copy production --from offsite");
        await site.User.Open("getting-started").SkipUntil("init --kit").RunRestAsync();

        var proven = await site.AwaitProvenAsync(earlier: before);
        await site.AwaitCoveredAsync();
        await AssertOnlyGapIsReportedAsync();
        await AssertVolumesContinueAsync(before, proven);
        await ProtectionStages.AssertPrivateKeysAsync(site);
        await AssertNewKitRestoresAsync(before);
    }

    /// <summary>An application is installed again, empty. Dr has only its kit here.</summary>
    public async Task RestoreOnlyDataAsync()
    {
        await site.Blog.InstallAgainAsync();

        var report = await site.User.RunAsync(
            "dr-restore restore namespace/blog --data-only --from latest --kubeconfig admin.conf --yes"
        );

        await site.Blog.AssertWholeAsync();
        site.Screens.Compare("data-only", report);
    }

    private Task<string> LoadImageAsync(string name, int machine) => Cluster.LabAsync("load-image", name, $"{machine}");

    /// <summary>As the tutorial says, the outage is the only finding.</summary>
    private Task<string> AssertOnlyGapIsReportedAsync() =>
        Cluster.EventuallyAsync(
            "ssh",
            $"{Rescuer}",
            """
            dr-restore status --json | tee status.json
            [ "$(grep '"code"' status.json | cut -d '"' -f 4 | sort -u)" = continuous.gap ]
            """
        );

    private async Task AssertVolumesContinueAsync(string before, string after)
    {
        var old = await SnapshotsOfAsync(before);
        var now = await SnapshotsOfAsync(after);

        Assert.Equal(old.Keys.Order(), now.Keys.Order());
        Assert.All(now, volume => Assert.NotEqual($"{old[volume.Key]["snapshot"]}", $"{volume.Value["snapshot"]}"));
        Assert.InRange((long)now["default/data-db-0"]["addedBytes"]!, 0, JourneySite.UnchangedSize / 10);
    }

    private async Task<Dictionary<string, JsonNode>> SnapshotsOfAsync(string point)
    {
        var manifest = (await site.QueryAsync($"dr-restore show {point}"))["manifest"]!;
        var snapshots = manifest["sources"]!["volumes"]!["snapshots"]!.AsArray();
        return snapshots.ToDictionary(snapshot => $"{snapshot!["name"]}", snapshot => snapshot!);
    }

    /// <summary>Reading a Secret needs the old keys, and the etcd and kube-apiserver that only the store has.</summary>
    private async Task AssertNewKitRestoresAsync(string before)
    {
        await site.User.RunAsync("systemctl stop dr-service; mv /etc/dr/rescue-kit.tar .; rm -r /etc/dr /var/lib/dr");
        await Cluster.KubectlAsync("delete", "secret", "word");

        await site.User.RunAsync(
            $"dr-restore restore secret/word -n default --from {before} --kubeconfig admin.conf --yes"
        );
        await site.User.RunAsync("dr-restore verify latest --depth opened");

        var word = await Cluster.KubectlAsync(
            "get",
            "secret",
            "word",
            "-o",
            "go-template={{.data.word | base64decode}}"
        );
        Assert.Equal("lab-word", word);
    }
}
