using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.CachedServers;

namespace Dr.Sources.Volumes.Tests.Databases;

[Slow]
public sealed class MongoDbTests(SharedApiServer servers) : IAsyncLifetime
{
    private const string Server =
        "mkdir -p db; cd /; exec mongod --dbpath /srv/data/db --unixSocketPrefix /sockets --syncdelay 3600";

    private const string Client = """
        import pymongo, time
        client = pymongo.MongoClient("mongodb://sockets%2Fmongodb-27017.sock", directConnection=True, journal=True, serverSelectionTimeoutMS=120000)
        shop = client.shop
        """;

    private const string Fill = """
        shop.orders.create_index("number")
        shop.command("create", "recent", viewOn="orders")
        shop.command("create", "visits", timeseries={"timeField": "at"})
        shop.orders.insert_many({"number": number, "note": str(number) * 50} for number in range(5000))
        """;

    private VolumeFixture _lab = null!;

    private string Sockets => $"--volume={_lab.PathOf("sockets")}:/sockets";

    public async ValueTask InitializeAsync()
    {
        _lab = await VolumeFixture.StartAsync(servers);
        await _lab.AddAsync("data");
        await _lab.ShellAsync("mkdir -m 777 sockets");
    }

    [Fact]
    public async Task A_server_with_accounts_is_validated_by_its_own_programs_and_restored()
    {
        const string LogIn = "client.admin.authenticate('owner', 'secret')";
        await using var server = await StartOwnAsync(
            _lab,
            MongoDb,
            "",
            $"{Server} --auth --directoryperdb --wiredTigerDirectoryForIndexes",
            Sockets,
            "--user=0"
        );
        await RunAsync("client.admin.command('createUser', 'owner', pwd='secret', roles=['root'])", LogIn, Fill);

        await _lab.BackUpAsync();

        await AssertPassesAsync("8.0.23 2");
        await _lab.RunAsync(0, "dr-service status");
        await server.LoseAndRestoreAsync("data");
        Assert.Equal("5000", await RunAsync(LogIn, "print(shop.orders.count_documents({}))"));

        await server.DockerAsync("stop --time=120");
        await _lab.DamageAsync(await _lab.ShellAsync("ls -S data/db/shop/collection/* | sed -n 1p"), 20000);
        await _lab.BackUpAsync();
        (await _lab.ProveAsync(3)).AssertDatabases("data:/db failed");
    }

    [Theory]
    [InlineData(MongoDb, "8.0.23 2")]
    [InlineData(NewMongoDb, "8.3.7 ")]
    public async Task A_member_of_a_replica_set_is_validated_with_its_oplog_and_its_journal_on_another_claim(
        string package,
        string facts
    )
    {
        await _lab.AddAsync("journal");
        await _lab.ShellAsync("mkdir -p data/db/journal; chown 65534 journal");
        var journal = $"--volume={_lab.PathOf("journal")}:/srv/data/db/journal";
        await using var server = await StartInstalledAsync(
            _lab,
            package,
            $"{Server} --replSet shop --wiredTigerJournalCompressor zstd",
            Sockets,
            journal
        );
        await RunAsync(
            "client.admin.command('replSetInitiate')",
            "while not client.is_primary or not client.admin.command('replSetGetStatus')['lastStableRecoveryTimestamp'].time: time.sleep(0.2)",
            Fill
        );

        await _lab.BackUpAsync();

        await AssertPassesAsync(facts);
    }

    [Theory]
    [InlineData(MongoDb)]
    [InlineData(NewMongoDb)]
    public async Task An_index_that_lacks_a_document_is_damage(string package)
    {
        await using var server = await StartInstalledAsync(
            _lab,
            package,
            $"{Server} --setParameter enableTestCommands=1",
            Sockets
        );
        await RunAsync(
            Fill,
            "client.admin.command('configureFailPoint', 'skipIndexNewRecords', mode='alwaysOn', data={'indexName': 'number_1'})",
            "shop.orders.insert_one({'number': -1})"
        );
        await _lab.BackUpAsync();

        var proof = await _lab.ProveAsync(3);

        proof.AssertDatabases("data:/db failed");
        Assert.Contains("a collection is not valid: shop.orders", proof.FindingAbout("data:/db"));
    }

    // Points of earlier releases have neither its version nor its programs.
    [Fact]
    public async Task A_server_of_an_unknown_version_is_checked_if_the_installed_one_starts()
    {
        await using var server = await StartInstalledAsync(_lab, MongoDb, Server, Sockets);
        await RunAsync(Fill);
        await server.KillAsync();
        await _lab.ShellAsync(
            "cp -a data/db data/other; sed -i 's/major=[0-9]*/major=99/g' data/other/WiredTiger.turtle"
        );
        await _lab.BackUpAsync();

        (await _lab.ProveAsync(0)).AssertDatabases("data:/db compared", "data:/other onlyRead");
    }

    public ValueTask DisposeAsync()
    {
        _lab.Dispose();
        return ValueTask.CompletedTask;
    }

    private Task<string> RunAsync(params string[] statements) =>
        _lab.ShellAsync($"/usr/bin/python3 - <<'END'\n{Client}\n{string.Join('\n', statements)}\nEND");

    private async Task AssertPassesAsync(string versionAndTables)
    {
        var proof = await _lab.ProveAsync(0);
        proof.AssertDatabases("data:/db compared");
        var database = proof.DatabaseRows().Single()["database"]!;
        Assert.Equal($"MongoDB {versionAndTables}", $"{database["engine"]} {database["version"]} {database["tables"]}");
    }
}
