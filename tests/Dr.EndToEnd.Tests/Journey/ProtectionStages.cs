using Dr.EndToEnd.Tests.Kit;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Journey;

/// <summary>The stages in which nothing has gone wrong.</summary>
internal sealed class ProtectionStages(JourneySite site)
{
    // Expires in minutes what the defaults keep for days.
    private const string ShortenRetention = """
        sed -i '/^    continuous:/{s/keep: 7d/keep: 1m/; p; s/cont.*/retention: {atLeast: 1, hourly: 0, daily: 0, weekly: 0, monthly: 0, yearly: 0}/}' /etc/dr/dr.yaml
        systemctl reload dr-service
        """;

    // A job that the service starts at 02:00, or after one of the user's, would take the lock from a command of the tutorial.
    private const string PostponeJobs = """
        later="0 $(date -u -d '12 hours' +%-H) * * *"
        sed -i "s/{volumes: auto}/{volumes: '$later'}/" /etc/dr/dr.yaml
        echo "schedule: {proof: '$later', backup: '$later', prune: '$later', check: '$later', drill: never}" >>/etc/dr/dr.yaml
        systemctl reload dr-service
        """;

    private string _firstProven = "";

    public async Task ProtectAsync()
    {
        site.User.Examples["10.0.0.11"] = KubeadmSite.Addresses(1);
        var readme = site.User.Open("README");
        await readme.RunNextAsync("apt install");
        await readme.RunNextAsync("init --discover");
        await AssertPrivateKeysAsync(site);
        // Each block has a shell of its own. Root's home stands for the safe.
        await site.User.RunAsync("install -D -m 600 admin.conf .kube/config; mv /etc/dr/rescue-kit.tar .");

        _firstProven = await site.AwaitProvenAsync();
        // A fast machine has proven the point before the first segment of the database's log is stored.
        await site.AwaitCoveredAsync();

        // The shard of the chart runs the other way to install.
        await readme.SkipUntil("dr-restore status").RunRestAsync();
        site.Screens.Compare("status", await site.Tutorial.RunNextAsync("dr-restore status"));

        await TakePictureAsync();
        await site.User.RunAsync(PostponeJobs);
    }

    /// <summary>What the service does every night, after a day of restores.</summary>
    public async Task BackUpAndProveAsync()
    {
        await site.User.RunAsync(ShortenRetention);
        await site.Blog.AddAsync("night");
        await site.AwaitCoveredAsync();
        site.Screens.Compare("backup", await site.User.RunAsync("as-dr-service dr-service backup production"));

        var proof = await site.QueryAsync("as-dr-service dr-service prove production");

        var compared = proof["rows"]!.AsArray().Where(row => $"{row!["state"]}" == "compared");
        Assert.Superset(
            new HashSet<string>(["etcd", "objects", "volumes", "shop/postgres:/pgdata", "blog/data-mariadb-0:/db"]),
            compared.Select(row => $"{row!["source"]}").ToHashSet()
        );
        Assert.Equal(
            ["etcd", "shop/postgres:/pgdata"],
            proof["changes"]!["covered"]!.AsArray().Select(replay => $"{replay!["part"]}")
        );
        Assert.DoesNotContain(
            "reception only permitted",
            await site.User.RunAsync("journalctl -u dr-service"),
            StringComparison.Ordinal
        );
    }

    public async Task CopyAndPruneAsync()
    {
        await site.User.RunAsync($"as-dr-service dr-service hold production {_firstProven} --because audit");
        await site.User.RunAsync(
            $"mkdir /mnt/offsite; cat >>/etc/dr/dr.yaml <<END\n{site.Tutorial.Block("copies:")}\nEND"
        );
        var snapshots = await ListSnapshotsAsync();

        await site.Tutorial.RunNextAsync("dr-service prune");

        Assert.NotEmpty(snapshots.Except(await ListSnapshotsAsync()));
        await AssertPointsWholeAsync("");
        await site.AwaitCoveredAsync();
        await AssertPointsWholeAsync("--store offsite");
        Assert.Equal(["Attachments"], await TitlesAsync(_firstProven));
        Assert.Equal((await site.Shop.ListIssuesAsync()).Order(), await TitlesAsync("latest --at now"));
    }

    /// <summary>The machine may open the points for their proofs. Only the kit also opens the cluster's keys.</summary>
    internal static async Task AssertPrivateKeysAsync(JourneySite site)
    {
        Assert.Equal("600 root", await site.User.RunAsync("stat -c '%a %U' /etc/dr/rescue-kit.tar"));

        // The service runs, so files such as those of a proof's sandbox may disappear during the search.
        Assert.Equal(
            "/etc/dr/keys/prover.age /etc/dr/rescue-kit.tar",
            await site.User.RunAsync("{ grep -rls AGE-SECRET-KEY /etc/dr /var/lib/dr || true; } | sort | xargs")
        );
    }

    private async Task<string[]> ListSnapshotsAsync() =>
        (await site.User.RunAsync("find /mnt/recovery-points -path '*/snapshots/*' -type f")).Split('\n');

    private async Task AssertPointsWholeAsync(string store)
    {
        var points = (await site.QueryAsync($"dr-restore list {store}"))["points"]!.AsArray();
        Assert.Contains(points, point => $"{point!["id"]}" == _firstProven);
        foreach (var point in points)
        {
            await site.User.RunAsync($"dr-restore verify {point!["id"]} {store}");
        }
    }

    private async Task<IEnumerable<string>> TitlesAsync(string state) =>
        (await site.User.RunAsync($"dr-restore sql {state} shop --quiet -- -Atc 'SELECT name FROM issue' 2>/dev/null"))
            .Split('\n')
            .Order();

    /// <summary>With <c>DR_PAGE_PICTURE=1</c>, regenerates the screenshot in the README.</summary>
    private Task TakePictureAsync() =>
        Environment.GetEnvironmentVariable("DR_PAGE_PICTURE") != "1"
            ? Task.CompletedTask
            : site.Cluster.LabAsync(
                "exec",
                "sh",
                "-c",
                $"""
                ssh -f -L 8420:127.0.0.1:8420 {KubeadmSite.Addresses(site.Machine.Number)} sleep 30 >/dev/null 2>&1
                chromium --headless --no-sandbox --hide-scrollbars --window-size=1200,1130 --user-data-dir="$0" \
                  --screenshot={Lab.Root}/docs/images/application.png http://127.0.0.1:8420/clusters/production/applications/shop
                """,
                site.Cluster.File("browser")
            );
}
