using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Compatibility;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The current programs take over the configuration, keys and store of a release (<c>tests/released/README.md</c>).</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class ReleasedUpgradeTests : IAsyncDisposable
{
    private const string Datastore = "/var/lib/rancher/k3s/server/db/state.db";

    private readonly DistributionSite _k3s = new("k3s");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private KubeadmSite Site => _k3s.Site;

    public ValueTask DisposeAsync() => _k3s.DisposeAsync();

    // One test, because the backup needs the cluster, which takes minutes to rebuild.
    [Fact]
    public async Task The_cluster_is_rebuilt_and_its_backups_continue_in_the_same_repository()
    {
        await Site.CreateEmptyAsync("--encrypt");
        await CopySiteAsync();
        var released = Assert.Single(await PointsAsync());
        var repository = Assert.Single(Repositories());

        await RebuildAsync();

        await _k3s.AssertShopAsync();
        Assert.Equal("1000|500500", await QueryAsync("SELECT count(*), sum(balance) FROM account"));
        await Site.LabAsync("ssh", "1", "seq 20000 | cmp - /srv/data/numbers");

        await Site.LabAsync("ssh", "1", "echo upgraded >/srv/data/later");
        await BackUpAsync();

        Assert.Equal([repository], Repositories());
        await SucceedAsync($"dr-restore verify {released} --depth opened");

        await RollBackAsync(released);

        await SucceedAsync("dr-service prove lab");
        await PruneToNewestAsync();

        Assert.NotEqual(released, Assert.Single(await PointsAsync()));
        await SucceedAsync("dr-restore verify latest --depth opened");
        var later = await SucceedAsync("dr-restore get latest-proven volumes:default/data-db-0/later");
        Assert.Equal("upgraded\n", later.Output);
    }

    // Git does not keep the modes of the keys, and a key that others can read is refused.
    private async Task CopySiteAsync() =>
        (
            await StockTools.RunAsync(
                "sh",
                ["-c", "cp -rT \"$0\" . && chmod -R go= keys", Release.Site(Release.Fourth)],
                folder: Site.Folder,
                cancellationToken: Cancellation
            )
        ).Succeeded();

    private async Task RebuildAsync()
    {
        await Site.LabAsync("load-image", "postgres", "1");
        await _k3s.LayoutAsync("install", "1", "server");
        await SucceedAsync($"dr-restore inventory latest-proven --control-planes {KubeadmSite.Addresses(1)}");
        (await Site.RunAsync("dr-restore run latest-proven --inventory inventory.yaml --yes")).AssertExitCode(3);
        await _k3s.LayoutAsync("reset", "1", Datastore);
        await SucceedAsync($"dr-restore resume {Site.NewestRun}");
    }

    private async Task BackUpAsync()
    {
        // why: the tool that takes the place of kine creates the database
        await Site.LabAsync("ssh", "1", $"rm {Datastore}*");
        using var follower = await _k3s.FollowInSqliteAsync();
        await SucceedAsync("dr-service backup lab");
    }

    private async Task RollBackAsync(string point)
    {
        await QueryAsync("DELETE FROM account");
        await Site.FetchKubeconfigAsync();

        var rollback = await Site.RunAsync(
            $"dr-restore rollback namespace/bank --from {point} --kubeconfig admin.conf --yes --json"
        );

        // The lab builds its images, so the tag has had another digest in the release.
        var missed = rollback.AssertExitCode(3).Json["rows"]!.AsArray().Where(row => $"{row!["state"]}" != "reached");
        Assert.Equal("image lab.invalid/postgres:1", $"{Assert.Single(missed)!["name"]}");

        Assert.Equal("1000", await QueryAsync("SELECT count(*) FROM account"));
    }

    private async Task PruneToNewestAsync()
    {
        const string Retention = "retention: {atLeast: 1, daily: 0, weekly: 0, monthly: 0, yearly: 0}";
        var configuration = await File.ReadAllTextAsync(Site.File("dr.yaml"), Cancellation);
        await File.WriteAllTextAsync(
            Site.File("dr.yaml"),
            configuration.Replace("    volumes:\n", $"    {Retention}\n    volumes:\n", StringComparison.Ordinal),
            Cancellation
        );
        await SucceedAsync("dr-service prune lab");
    }

    private async Task<IEnumerable<string>> PointsAsync() =>
        (await SucceedAsync("dr-restore list --json")).Json["points"]!.AsArray().Select(point => $"{point!["id"]}");

    /// <summary>A further one would mean that the volumes were uploaded again. Sizes cannot show that, because the database's programs are new.</summary>
    private string[] Repositories() =>
        Directory.GetDirectories(Site.File("store"), "data", SearchOption.AllDirectories);

    private Task<string> QueryAsync(string sql) =>
        Site.EventuallyAsync("kubectl", "-n", "bank", "exec", "postgres-0", "--", "psql", "-XAtc", sql);

    private async Task<ProgramResult> SucceedAsync(string line) => (await Site.RunAsync(line)).AssertExitCode(0);
}
