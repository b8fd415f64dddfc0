using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Segments;
using Dr.Testing;
using Dr.Testing.Runbooks;

namespace Dr.EndToEnd.Tests;

/// <summary>The runbooks for one application, on a Helm release with PostgreSQL.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class RunbookApplicationTests : IAsyncDisposable
{
    private readonly KubeadmSite _site = new() { HasApiServer = true };

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    // One test, because the lab takes minutes to start.
    [Fact]
    public async Task No_order_is_lost_with_a_bad_upgrade_a_dropped_table_or_the_volume()
    {
        await _site.CreateAsync("1");
        using var driver = _site.StartDriver();
        var release = new LabRelease(_site);
        await release.InstallAsync();
        await SqlAsync("CREATE TABLE orders (id serial)");
        await _site.ProtectAsync();
        using var service = await _site.FollowAsync();

        var moment = await OrderAsync();
        await release.AssertUpgradesAsync(50);
        await SqlAsync("ALTER TABLE orders RENAME TO migrated");
        await FollowAsync("bad-upgrade", moment);
        Assert.Equal("100\n1", await SqlAsync("SHOW max_connections; SELECT count(*) FROM orders"));

        moment = await OrderAsync();
        await SqlAsync("DROP TABLE orders");
        await FollowAsync("application-data-damaged", moment);
        Assert.Equal("2", await SqlAsync("SELECT count(*) FROM orders"));
        Assert.Matches(@"stdin;\n1\n\d+\n\\", await File.ReadAllTextAsync(_site.File("table.sql"), Cancellation));

        await OrderAsync();
        Directory.Delete(_site.File("storage/replicated"), recursive: true);
        await FollowAsync("volume-lost", "");
        Assert.Equal("3", await SqlAsync("SELECT count(*) FROM orders"));
        await release.AssertUpgradesAsync(60);
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private Task<string> SqlAsync(string sql) => new LabRelease(_site).InPodAsync($"psql -XAtc '{sql}'");

    /// <returns>A covered moment after a new order.</returns>
    private async Task<string> OrderAsync()
    {
        await _site.AwaitCoveredAsync("shop/data:/pgdata");
        await SqlAsync("INSERT INTO orders DEFAULT VALUES");
        var moment = RestoreMoment.Text(TimeProvider.System.GetUtcNow());
        await _site.AwaitCoveredAsync("shop/data:/pgdata");
        return moment;
    }

    private async Task FollowAsync(string page, string moment)
    {
        var variables = new Dictionary<string, string>(_site.Environment)
        {
            ["KUBECONFIG"] = _site.File("admin.conf"),
            ["NAMESPACE"] = "shop",
            ["CLAIM"] = "data",
            ["TABLE"] = "orders",
            ["POD"] = "db-0",
            ["DB_USER"] = "postgres",
            ["DATABASE"] = "postgres",
            ["WORKLOAD"] = "statefulset/db",
            ["MOMENT"] = moment,
        };
        using var shell = new PageShell(_site.Folder, variables);
        foreach (var step in RunbookPage.Read(Path.Combine(Workstation.Pages, $"{page}.md")).Steps)
        {
            await PageRun.FollowAsync(page, [step], shell, Cancellation);
            if (step.Section == "What must be stopped")
            {
                await _site.KubectlAsync("-n", "shop", "wait", "--for=delete", "pod/db-0", "--timeout=5m");
                (await _site.RunAsync("dr-service backup prod --namespace shop")).AssertExitCode(3);
            }
        }
    }
}
