using System.Globalization;
using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>The workloads of <c>deploy/lab/kubeadm/databases.yaml</c>, which write to CSI volumes in real pods during each backup.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class VolumeDatabaseTests : IAsyncDisposable
{
    private static readonly string[] s_namespaces = ["bank", "pair", "ledger"];

    private readonly KubeadmSite _site = new() { HasApiServer = true };

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private LabPostgres Bank => new(_site, "postgres.bank");

    private LabPostgres Leader => new(_site, "leader.pair");

    private LabPostgres Replica => new(_site, "replica.pair");

    // One test, because a cluster takes minutes to create. The second backup is of restored servers, and has a parent snapshot.
    [Fact]
    public async Task Busy_workloads_come_back_whole_after_their_namespaces_are_deleted_and_after_the_site_is_lost()
    {
        await _site.CreateAsync("1");
        (int Bank, int Pair) committed;
        using (_site.StartDriver())
        {
            await DeployAsync();
            await ConfigureAsync();
            committed = await BackUpUnderLoadAsync();
            await DeleteAndRestoreAsync();
            await AssertWholeAsync(committed, "after the deletion");

            committed = await BackUpUnderLoadAsync();
            await _site.LoseAsync(2);
        }

        Directory.Delete(_site.File("storage/replicated"), recursive: true);
        await _site.LabAsync("load-image", "postgres", "2");
        using var driver = _site.StartDriver();
        await RebuildAsync();
        await AssertWholeAsync(committed, "after the rebuild");
    }

    // Only a server's log says why it does not start.
    public async ValueTask DisposeAsync()
    {
        await _site.PrintLogAsync("bank", "postgres-0");
        await _site.PrintLogAsync("pair", "patroni-0");
        await _site.PrintLogAsync("pair", "patroni-1");
        await _site.DisposeAsync();
    }

    private static string[] Consistencies(JsonNode manifest) =>
        [
            .. manifest["sources"]!["volumes"]!["snapshots"]!
                .AsArray()
                .Select(snapshot => $"{snapshot!["name"]} {snapshot["consistency"]}")
                .Order(StringComparer.Ordinal),
        ];

    private static IEnumerable<string> Databases(JsonNode manifest, string volume) =>
        from snapshot in manifest["sources"]!["volumes"]!["snapshots"]!.AsArray()
        where $"{snapshot!["name"]}" == volume
        from database in snapshot["databases"]!.AsArray()
        select $"{database!["engine"]} {database["path"]} {database["consistency"]}";

    private async Task DeployAsync()
    {
        await _site.LabAsync("load-image", "postgres", "1");
        await _site.ApplyAsync("databases.yaml");
        await Task.WhenAll(Bank.FillAsync(), Leader.FillAsync());
        await AssertReplicaFollowsAsync("before the backup");
        await FoundByWriterAsync();
    }

    // The databases get no configuration.
    private async Task ConfigureAsync()
    {
        var setup = await SucceedAsync(
            $"dr-service init --discover --kubeconfig admin.conf --name prod --store-directory {_site.File("backups")} --to dr.yaml --yes"
        );
        Assert.Contains("bank/data-postgres-0:/pgdata: PostgreSQL", setup.Output, StringComparison.Ordinal);
        await EditAsync("dr.yaml", "types: all", "types: all\n      pause: [{namespace: ledger}]");
    }

    private async Task<(int Bank, int Pair)> BackUpUnderLoadAsync()
    {
        var committed = await Task.WhenAll(Bank.StartLoadAsync(), Leader.StartLoadAsync());
        await SucceedAsync("dr-service backup prod");
        await Task.WhenAll(Bank.StopLoadAsync(), Leader.StopLoadAsync());

        var manifest = (await SucceedAsync("dr-restore show latest --json")).Json["manifest"]!;
        Assert.Equal(
            [
                "bank/data-postgres-0 database",
                "bank/wal-postgres-0 database",
                "default/data-db-0 unchanged",
                "ledger/data-writer-0 paused",
                "pair/data-patroni-0 database",
                "pair/data-patroni-1 database",
            ],
            Consistencies(manifest)
        );
        Assert.Equal(["PostgreSQL pgdata database"], Databases(manifest, "bank/data-postgres-0"));
        Assert.Equal("0", await Bank.QueryAsync("SELECT count(*) FROM pg_replication_slots"));
        await InWriterAsync("size=$(stat -c %s z); until [ $(stat -c %s z) -gt $size ]; do usleep 10000; done");
        return (committed[0], committed[1]);
    }

    private async Task DeleteAndRestoreAsync()
    {
        await _site.KubectlAsync(["delete", "namespace", .. s_namespaces]);
        await SucceedAsync(
            $"dr-restore restore {string.Join(' ', s_namespaces.Select(name => $"namespace/{name}"))} --from latest --kubeconfig admin.conf --yes"
        );
    }

    private async Task RebuildAsync()
    {
        await SucceedAsync("dr-service prove prod");
        await SucceedAsync($"dr-restore inventory latest --control-planes {KubeadmSite.Addresses(2)} --to new.yaml");
        await EditAsync("new.yaml", "refill: []", "refill: [replicated]");
        await SucceedAsync("dr-restore run latest-proven --inventory new.yaml --yes");
    }

    private async Task AssertWholeAsync((int Bank, int Pair) committed, string mark)
    {
        await Bank.AssertSoundAsync(committed.Bank);
        await Leader.AssertSoundAsync(committed.Pair);
        await AssertReplicaFollowsAsync(mark);
        await Replica.AssertSoundAsync(committed.Pair);

        var (first, second) = await FoundByWriterAsync();
        Assert.NotEqual(0, second);
        Assert.InRange(first - second, 0, 1);
    }

    private async Task AssertReplicaFollowsAsync(string mark)
    {
        await Leader.WaitForAsync("NOT pg_is_in_recovery()");
        await Leader.QueryAsync($"INSERT INTO mark VALUES ('{mark}')");
        await Replica.WaitForAsync($"pg_is_in_recovery() FROM mark WHERE name = '{mark}'");
    }

    /// <summary>The sizes of the writer's two files when its pod started.</summary>
    private async Task<(int First, int Second)> FoundByWriterAsync()
    {
        var sizes = (await InWriterAsync("cat /tmp/found")).Split('\n');
        return (int.Parse(sizes[0], CultureInfo.InvariantCulture), int.Parse(sizes[1], CultureInfo.InvariantCulture));
    }

    private Task<string> InWriterAsync(string script) =>
        _site.EventuallyAsync("kubectl", "-n", "ledger", "exec", "writer-0", "--", "timeout", "10", "sh", "-c", script);

    private async Task<ProgramResult> SucceedAsync(string line) => (await _site.RunAsync(line)).AssertExitCode(0);

    private async Task EditAsync(string file, string old, string replacement)
    {
        var text = await File.ReadAllTextAsync(_site.File(file), Cancellation);
        Assert.Contains(old, text, StringComparison.Ordinal);
        await File.WriteAllTextAsync(
            _site.File(file),
            text.Replace(old, replacement, StringComparison.Ordinal),
            Cancellation
        );
    }
}
