using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>The MariaDB pair and the Galera cluster of <c>deploy/lab/kubeadm/mariadb.yaml</c>, which share a namespace.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class ReplicatedMariaDbTests : IAsyncDisposable
{
    private const string Client = "MYSQL_PWD=$MARIADB_ROOT_PASSWORD mariadb -uroot -NB";

    // The first of each takes the writes. For Galera, it is not the one that bootstraps.
    private static readonly string[][] s_databases =
    [
        ["pair-0", "pair-1"],
        ["galera-2", "galera-0", "galera-1"],
    ];

    private readonly KubeadmSite _site = new() { HasApiServer = true };

    [Fact]
    public async Task A_busy_pair_and_a_busy_Galera_cluster_have_equal_rows_after_a_restore_and_further_writes()
    {
        await _site.CreateAsync("1");
        using var driver = _site.StartDriver();
        await _site.LabAsync("load-image", "mariadb", "1");
        await _site.ApplyAsync("mariadb.yaml");
        await Task.WhenAll(s_databases.Select(LoadAsync));
        await SucceedAsync(
            $"dr-service init --discover --kubeconfig admin.conf --name prod --store-directory {_site.File("backups")} --to dr.yaml --yes"
        );
        await SucceedAsync("dr-service backup prod");
        await _site.KubectlAsync("delete", "namespace", "orders");

        var restore = await SucceedAsync(
            "dr-restore restore namespace/orders --from latest --kubeconfig admin.conf --yes --json"
        );

        await Task.WhenAll(s_databases.Select(pods => AssertEqualRowsAsync(pods, "after")));
        Assert.Contains("serving with 2 members", restore.Output, StringComparison.Ordinal);
        Assert.Contains("serving with 3 members", restore.Output, StringComparison.Ordinal);
    }

    // Only a server's log says why it does not start.
    public async ValueTask DisposeAsync()
    {
        foreach (var pod in s_databases.SelectMany(pods => pods))
        {
            await _site.PrintLogAsync("orders", pod);
        }

        await _site.DisposeAsync();
    }

    private async Task LoadAsync(string[] pods)
    {
        await InPodAsync(
            pods[0],
            $"{Client} -e 'CREATE OR REPLACE DATABASE shop; CREATE TABLE shop.orders (id SERIAL PRIMARY KEY, note TEXT)'"
        );
        await AssertEqualRowsAsync(pods, "before");
        await InPodAsync(
            pods[0],
            $"exec >/dev/null 2>&1; yes 'INSERT INTO shop.orders VALUES (); DO SLEEP(0.05);' | {Client} &"
        );
    }

    private async Task AssertEqualRowsAsync(string[] pods, string mark)
    {
        await InPodAsync(pods[0], $"{Client} -e \"INSERT INTO shop.orders (note) VALUES ('{mark}')\"");
        var rows =
            $"{Client} -e 'SELECT COUNT(*), SUM(id), GROUP_CONCAT(note ORDER BY id) FROM shop.orders' | grep {mark}";
        var found = await Task.WhenAll(pods.Select(pod => InPodAsync(pod, rows)));
        Assert.Contains("before", Assert.Single(found.Distinct()), StringComparison.Ordinal);
    }

    private Task<string> InPodAsync(string pod, string script) =>
        _site.EventuallyAsync("kubectl", "-n", "orders", "exec", pod, "-c", "server", "--", "sh", "-c", script);

    private async Task<ProgramResult> SucceedAsync(string line) => (await _site.RunAsync(line)).AssertExitCode(0);
}
