using System.Text.Json.Nodes;
using Dr.Sources.Volumes.Tests.Databases;
using Dr.Sources.Volumes.Tests.Logs;
using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.Applications;

namespace Dr.Sources.Volumes.Tests.Replication;

/// <summary>What connects a restored database to other systems, and what its backup does not have.</summary>
[Slow]
public sealed class TieTests(SharedApiServer servers) : LogSite(servers)
{
    private const string Subscribe =
        "CREATE SUBSCRIPTION feed CONNECTION 'host=/none' PUBLICATION orders WITH (connect = false); ALTER SUBSCRIPTION feed ENABLE;";

    private string Database => $"{Fixture.Space}/data:/pg";

    [Fact]
    public async Task After_a_restore_in_place_each_tie_and_the_unlogged_tables_are_a_row()
    {
        await AddClaimAsync();
        await using var server = await StartPostgresAsync(Fixture, ["data"], "--encoding=UTF8");
        await SqlAsync(server, $"ALTER SYSTEM SET wal_level = logical; {Subscribe} CREATE DATABASE \"-sh öp\";");
        await server.RunAsync(
            "PGDATABASE='-sh öp' psql -c 'CREATE UNLOGGED TABLE carts AS SELECT 1 AS id; CREATE UNLOGGED SEQUENCE next'"
        );
        await server.DockerAsync("restart");
        await server.UntilAsync("pg_isready");
        await Fixture.BackUpAsync();
        await SqlAsync(server, "SELECT pg_create_logical_replication_slot('later', 'pgoutput')");
        await server.KillAsync();

        var plan = await Fixture.RunAsync(0, "dr-restore plan latest --inventory inventory.yaml --only volumes");
        var restore = await Fixture.RestoreAsync(3, "data");

        Assert.Contains($"unlogged tables of {Database}", plan.Out, StringComparison.Ordinal);
        Assert.Contains($"subscriptions of {Database}", plan.Out, StringComparison.Ordinal);
        Assert.Equal(
            [
                $"{Fixture.Space}/data reached",
                $"{Database} logical replication slots notRestored",
                $"{Database} subscriptions notRestored",
                $"{Database} unlogged tables notRestored",
            ],
            VolumeFixture.Rows(restore).Order(StringComparer.Ordinal)
        );
        var messages = restore.Json["findings"]!.AsArray().Select(finding => $"{finding!["message"]}".Split(": ")[^1]);
        Assert.Equal(["feed", "later", "-sh öp.public.carts, -sh öp.public.next"], messages);
        await server.DockerAsync("start");
        await server.UntilAsync("pg_isready");
        Assert.Equal("t|feed", await SqlAsync(server, "SELECT subenabled, subslotname FROM pg_subscription"));
    }

    [Theory]
    [InlineData("", null)]
    [InlineData(
        "CREATE EXTENSION dblink; CREATE SERVER main FOREIGN DATA WRAPPER dblink_fdw",
        "app: foreign server main, app: extension dblink"
    )]
    public async Task A_clone_of_PostgreSQL_has_no_subscription_and_is_stopped_by_other_ties(string tie, string? named)
    {
        await AddClaimAsync();
        await using var server = await StartPostgresAsync(Fixture, ["data"]);
        await SqlAsync(server, $"{Subscribe} CREATE DATABASE app;\n\\c app\n{tie}");
        await Fixture.BackUpAsync();

        var stop = await CloneAsync("data");

        Assert.Equal(named is null ? null : $"PostgreSQL may write to other servers: {named}", stop);
        var folder = Path.GetFileName(Directory.GetDirectories(Fixture.PathOf(""), "data-*").Single());
        await using var clone = await Workload.StartAsync(
            Fixture,
            [folder],
            $"exec postgres -D /srv/{folder}/pg -k /tmp",
            $"--env=PGPASSWORD={Password}"
        );
        await clone.UntilAsync("pg_isready -h /tmp");
        Assert.Equal(
            "f|",
            await clone.RunAsync($"{Psql} 'SELECT subenabled, subslotname FROM pg_subscription' -h /tmp postgres owner")
        );
    }

    [Fact]
    public async Task A_clone_is_stopped_if_a_hook_has_made_its_backup()
    {
        await AddClaimAsync();
        await using var server = await StartPostgresAsync(Fixture, ["data"]);
        await Fixture.UseAsync("data");
        await server.JoinAsync();
        Fixture.Configure("hooks: [{claim: data, before: ['true']}]");
        await Fixture.BackUpAsync();
        Assert.Contains("data hook", await ConsistencyAsync(Fixture));

        Assert.Contains("could not look for its subscriptions", await CloneAsync("data"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_clone_of_MariaDB_is_stopped_by_a_remote_table_and_a_restore_names_the_tables_in_memory()
    {
        Fixture.AddObjects();
        await using var server = await MySqlServers.CreateAsync(Fixture, "dr-test/mariadb:10.11", "");
        await server.QueryAsync(
            0,
            """
            CREATE DATABASE shop; USE shop; CREATE TABLE CONNECTIONS (CONNECT int);
            CREATE TABLE cache (id int) ENGINE = MEMORY PARTITION BY HASH (id) PARTITIONS 2
            """
        );
        await Fixture.BackUpAsync();
        Assert.Null(await CloneAsync("db-0", "-first"));
        await server.QueryAsync(
            0,
            """
            INSTALL SONAME 'ha_federatedx';
            CREATE TABLE shop.remote (CONNECT int) ENGINE = FEDERATED CONNECTION = 'mysql://root@127.0.0.1:3300/shop/CONNECTIONS'
            """
        );
        await Fixture.BackUpAsync();

        Assert.Equal("MariaDB may write to other servers: shop.remote", await CloneAsync("db-0"));

        var report = await server.RestoreAsync(0);
        Assert.Contains("server: shop.cache", report, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_plan_has_the_tables_in_memory_that_the_backup_has_seen()
    {
        await AddClaimAsync();
        await using var server = await StartMariaDbAsync(Fixture);
        await server.RunAsync($"{MariaDbClient} shop -e 'CREATE TABLE cache (id int) ENGINE = MEMORY'");
        await Fixture.BackUpAsync();
        await server.KillAsync();

        var plan = await Fixture.RunAsync(0, "dr-restore plan latest --inventory inventory.yaml --only volumes");

        Assert.Contains("in-memory tables of", plan.Out, StringComparison.Ordinal);
    }

    private Task AddClaimAsync()
    {
        Fixture.AddObjects();
        return AddClaimAsync("data");
    }

    /// <returns>The warnings that keep the users of its claim stopped; null if there are none.</returns>
    private async Task<string?> CloneAsync(string claim, string suffix = "-copy")
    {
        var space = Fixture.Space;
        var kubeconfig = (await Servers.GetAsync()).Kubeconfig;

        // The folder has an ssh that knows the key of the node. The point has no Secrets, which causes the exit code.
        var report = await Fixture.ShellWithDrAsync(
            $"PATH=$PWD:$PATH dr-restore restore namespace/{space} --from latest --as {space}{suffix} --kubeconfig {kubeconfig} --wait 0 --yes --json 2>progress && code=0 || code=$?; [ $code = 3 ]"
        );
        var warnings = JsonNode.Parse(report)!["findings"]!
            .AsArray()
            .Where(finding =>
                $"{finding!["code"]} {finding["subject"]}" == $"objects.collision {space}{suffix}/{claim}"
            )
            .Select(finding => $"{finding!["message"]}")
            .ToList();
        return warnings.Count == 0 ? null : string.Join("; ", warnings);
    }
}
