using System.Collections.Concurrent;
using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.Applications;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary>A sixteenth of Bitnami's defaults, which are a claim of 8 GiB and 2 GiB of ephemeral storage.</summary>
[Slow]
public sealed class FullClaimTests(SharedApiServer servers) : IAsyncLifetime
{
    private const string Checksums = "CHECKSUM TABLE shop.bulk, shop.packed, shop.aria, shop.note";

    private const string MariaDbTables = """
        CREATE TABLE shop.packed PAGE_COMPRESSED=1 SELECT id, note FROM shop.account LIMIT 5000;
        CREATE TABLE shop.aria ENGINE=Aria SELECT id FROM shop.account
        """;

    // At every moment, shop.current exists and has 100 rows.
    private const string Rotation = """
        CREATE TABLE shop.next SELECT * FROM shop.current; RENAME TABLE shop.current TO shop.old, shop.next TO shop.current;
        DROP TABLE shop.old; DO SLEEP(0.2);
        """;

    private VolumeFixture _lab = null!;
    private LoopDisk _claim = null!;
    private LoopDisk _nodeDisk = null!;

    public async ValueTask InitializeAsync()
    {
        _lab = await VolumeFixture.StartAsync(servers);
        _claim = await LoopDisk.MountAsync(_lab, "data", "512M");
        _nodeDisk = await LoopDisk.MountAsync(_lab, "node", "1536M");
        await _lab.AddAsync("data");
    }

    [Theory]
    [InlineData("MariaDB")]
    [InlineData("MySQL")]
    public async Task A_busy_server_on_a_full_claim_starts_on_what_stock_restic_restores(string engine)
    {
        var client = engine == "MySQL" ? MySqlClient : MariaDbClient;
        await using var server = await StartOnFullClaimAsync(engine, client);
        var checksums = await server.RunAsync($"{client} -e '{Checksums}'");
        var ephemeralUse = new ConcurrentBag<long>();
        var layer = await server.DockerAsync("inspect --format={{.GraphDriver.Data.UpperDir}}");
        _lab.BeforeCommand = async () => ephemeralUse.Add(await SizeOfAsync(layer));

        await _lab.RunAsync(0, "dr-service check");
        await _lab.BackUpAsync();
        var first = _lab.Packs().Values.Sum();
        var point = await _lab.BackUpAsync();

        Assert.Equal(["data database", $"{engine} db database"], (await ConsistencyAsync(_lab))[..2]);
        Assert.InRange(_lab.Packs().Values.Sum() - first, 0, first / 2);
        Assert.InRange(ephemeralUse.Max(), 0, 1 << 20);
        await AssertNothingIsLeftAsync(server);
        await RestoreWithStockResticAsync(server, point);
        await AssertAccountsAddUpAsync(server, client);
        Assert.Equal(checksums, await server.RunAsync($"{client} -e '{Checksums}'"));
        Assert.Equal("100", await server.RunAsync($"{client} -e 'SELECT count(*) FROM shop.current'"));
    }

    [Fact]
    public async Task Check_warns_while_the_copy_still_fits_and_without_space_the_backup_keeps_a_plain_copy()
    {
        await using var server = await StartOnFullClaimAsync("MySQL", MySqlClient);
        var size = await SizeOfAsync("--exclude='binlog.*' data/db");
        var warning = $"volumes.inconsistent {_lab.Space}/data";
        await _lab.RunAsync(0, "dr-service check");

        await _nodeDisk.LeaveFreeAsync((long)(2.4 * size));
        Assert.Contains(warning, VolumeFixture.Codes((await _lab.RunAsync(3, "dr-service check --json")).Json));
        await _lab.BackUpAsync();
        Assert.Equal(["data database", "MySQL db database"], await ConsistencyAsync(_lab));

        await _nodeDisk.LeaveFreeAsync((long)(1.5 * size));
        Assert.Contains(warning, VolumeFixture.Codes((await _lab.RunAsync(3, "dr-service check --json")).Json));
        await StartRestlessAsync(server, "db/restless");
        var backup = await _lab.RunAsync(3, "dr-service backup production --json");
        Assert.Contains(warning, VolumeFixture.Codes(backup.Json));
        Assert.Equal(["data changed", "MySQL db changed"], await ConsistencyAsync(_lab));
        await AssertNothingIsLeftAsync(server);
    }

    [Fact]
    public async Task If_the_temporary_directory_runs_low_the_copy_starts_again_in_the_next_place()
    {
        await using var temporary = await LoopDisk.MountAsync(_lab, "tmp", "512M");
        await _lab.ShellAsync("chmod 1777 tmp");
        await using var server = await StartMariaDbAsync(_lab, $"--volume={_lab.PathOf("tmp")}:/tmp");
        _lab.BeforeCommand = async () =>
        {
            if (Directory.GetDirectories(_lab.PathOf("tmp"), ".dr-copy-*") is not [])
            {
                await temporary.LeaveFreeAsync(10 << 20);
                await server.UntilAsync("! ls -d /tmp/.dr-copy-*");
            }
        };

        await _lab.BackUpAsync();

        Assert.True(File.Exists(_lab.PathOf("tmp/filler")));
        await server.LoseAndRestoreAsync("data");
        await AssertAccountsAddUpAsync(server, MariaDbClient);
    }

    public async ValueTask DisposeAsync()
    {
        await _claim.DisposeAsync();
        await _nodeDisk.DisposeAsync();
        _lab.Dispose();
    }

    private async Task<Workload> StartOnFullClaimAsync(string engine, string client)
    {
        await AddLimitedPodAsync();
        var server = engine == "MySQL" ? await StartMySqlAsync(_lab) : await StartMariaDbAsync(_lab);

        // The load starts again without the binary log, which would fill the rest of the claim.
        await server.DockerAsync("restart --time=60");
        await server.UntilAsync($"{client} -e 'SELECT 1'");
        var unlogged = $"{client} --init-command='SET sql_log_bin = 0'";
        await server.RunAsync(
            $"""
            {unlogged} -e 'CREATE TABLE shop.bulk (bytes BLOB); CREATE TABLE shop.current SELECT id FROM shop.account LIMIT 100;
              {(engine == "MySQL" ? "" : MariaDbTables)}'
            until [ $(df --output=pcent /srv/data | tr -dc 0-9) -ge 80 ]; do
              {unlogged} -e 'INSERT INTO shop.bulk SELECT RANDOM_BYTES(1000) FROM shop.account LIMIT 5000'
            done
            """
        );
        await StartTransfersAsync(server, unlogged);
        await server.SpawnAsync($"yes '{Rotation}' | {unlogged}");
        return server;
    }

    private async Task AddLimitedPodAsync()
    {
        _lab.Programs.Write(
            "pod.yaml",
            $$"""
            apiVersion: v1
            kind: Pod
            metadata: {name: user, namespace: {{_lab.Space}} }
            spec:
              serviceAccountName: user
              nodeName: {{_lab.Space}}-a
              volumes: [{name: data, persistentVolumeClaim: {claimName: data} }]
              containers:
                - name: main
                  image: none
                  volumeMounts: [{name: data, mountPath: /srv/data}]
                  resources: {limits: {ephemeral-storage: 128Mi} }
            """
        );
        await _lab.KubectlAsync($"apply -f {_lab.PathOf("pod.yaml")}");
    }

    // du fails if a file disappears, and still prints the sum.
    private async Task<long> SizeOfAsync(string arguments) =>
        long.Parse(await _lab.ShellAsync($"du -sb {arguments} | cut -f 1 || true"));

    private async Task AssertNothingIsLeftAsync(Workload server)
    {
        Assert.Equal("", await server.RunAsync("ls -A /tmp /srv/data | grep dr-copy - /proc/1/mountinfo || true"));
        Assert.Empty(Directory.GetDirectories(_lab.PathOf("node"), ".dr-copy-*"));
    }

    private async Task RestoreWithStockResticAsync(Workload server, string point)
    {
        await server.KillAsync();
        var restored = await StockRestic.RestoreAsync(_lab, point);
        await _lab.ShellAsync($"find data -mindepth 1 -delete; cp -a --sparse=never {restored}/. data");
        await server.DockerAsync("start");
    }
}
