using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Logs;

[Slow]
public sealed class LogHistoryTests(SharedApiServer servers) : LogSite(servers)
{
    private const string Tables = """
        ALTER SYSTEM SET wal_compression = on; SELECT pg_reload_conf();
        INSERT INTO item SELECT generate_series(1, 5000), repeat('x', 2000);
        CREATE TABLE "odd name" AS SELECT generate_series(1, 7) AS id;
        CREATE TABLE emptied AS SELECT generate_series(1, 8) AS id;
        CREATE TABLE small AS SELECT generate_series(1, 4) AS id;
        CREATE TABLE tick (id int);
        CREATE TABLE batches AS SELECT generate_series(1, 300) AS id, 1 AS "E-mail";
        CREATE DATABASE shop;
        \c shop
        CREATE TABLE sale AS SELECT generate_series(1, 9) AS id;
        """;

    private const string Harmless = """
        CHECKPOINT;
        BEGIN; DELETE FROM item; DROP TABLE small; ROLLBACK;
        BEGIN; SAVEPOINT inside; DELETE FROM item; ROLLBACK TO inside; DELETE FROM item WHERE id = 5000; COMMIT;
        CREATE INDEX ON item (id); DROP INDEX item_id_idx;
        CREATE TEMPORARY TABLE scratch AS SELECT generate_series(1, 500); DROP TABLE scratch;
        ALTER TABLE emptied ALTER id TYPE int8;
        VACUUM FULL "odd name";
        """;

    private const string Mistakes = """
        BEGIN; DELETE FROM item WHERE id <= 900; SAVEPOINT inside; DELETE FROM item WHERE id <= 1900; COMMIT;
        UPDATE item SET filler = '' WHERE id <= 2100;
        DELETE FROM small;
        TRUNCATE emptied;
        INSERT INTO "odd name" VALUES (8); DROP TABLE "odd name";
        SELECT pg_sleep(0.05);
        DROP DATABASE shop;
        SELECT pg_sleep(0.05);
        BEGIN; SAVEPOINT inside; ALTER TABLE batches DROP "E-mail"; COMMIT;
        SELECT pg_sleep(0.02);
        SELECT 'DELETE FROM batches WHERE id <= ' || generate_series(10, 300, 10) \gexec
        """;

    [Theory]
    [InlineData("12")]
    [InlineData("15")]
    [InlineData("18")]
    public async Task History_lists_the_destructive_transactions_and_each_moment_before_restores(string version)
    {
        await using var server = await StartFollowedAsync(version);
        await SqlAsync(server, Tables);
        await AwaitCatalogAsync("sale");
        await server.SpawnAsync("echo 'INSERT INTO tick VALUES (1)' | pgbench -n -f - -R 300 -T 600");
        await SqlAsync(server, Harmless);
        await AwaitCatalogAsync($"\"{await SqlAsync(server, "SELECT pg_relation_filenode('\"odd name\"')")}\"");

        await SqlAsync(server, Mistakes);
        await CatchUpAsync();
        await KillServiceAsync();

        var entries = await HistoryAsync();
        Assert.Equal(
            [
                "DELETE FROM postgres.public.item (1900 rows)",
                "UPDATE postgres.public.item (200 rows)",
                "DELETE FROM postgres.public.small (4 rows)",
                "TRUNCATE postgres.public.emptied (about 8 rows)",
                "DROP TABLE postgres.public.\"odd name\" (about 8 rows)",
                "DROP DATABASE shop (about 9 rows)",
                "ALTER TABLE postgres.public.batches DROP COLUMN \"E-mail\"",
                "DELETE FROM postgres.public.batches (300 rows in 30 transactions)",
            ],
            entries.Select(entry => entry.What)
        );
        var dump = await Fixture.RunAsync(
            0,
            $"dr-restore get latest volumes:{Fixture.Space} --table small --at {entries[2].Before}"
        );
        Assert.Contains("FROM stdin;\n1\n2\n3\n4\n", dump.Out, StringComparison.Ordinal);
        Assert.Equal("4999", await QueryAtAsync(server, entries[0].Before));
        Assert.Equal("8", await QueryAtAsync(server, entries[4].Before, "SELECT count(*) FROM \"odd name\""));
        Assert.Equal("9", await QueryAtAsync(server, entries[5].Before, "\\c shop\nSELECT count(*) FROM sale"));
        Assert.Equal("300", await QueryAtAsync(server, entries[6].Before, "SELECT count(\"E-mail\") FROM batches"));
        Assert.Equal("", await Fixture.ShellAsync("grep -rl 'odd name' store service.log || true"));
    }

    [Fact]
    public async Task A_table_that_is_dropped_while_the_service_is_down_has_its_name()
    {
        await using var server = await StartFollowedAsync();
        await KillServiceAsync();
        await SqlAsync(server, "INSERT INTO item VALUES (1); DROP TABLE item");
        StartService();
        await CatchUpAsync();

        var (before, what) = Assert.Single(await HistoryAsync());

        Assert.Equal("DROP TABLE postgres.public.item (about 1 row)", what);
        Assert.Equal("1", await QueryAtAsync(server, before));
    }

    private Task AwaitCatalogAsync(string text) =>
        UntilAsync(
            $"the catalog has {text}",
            () =>
                Directory
                    .GetFiles(Fixture.PathOf("state/logs"), "*.json")
                    .Any(file => File.ReadAllText(file).Contains(text, StringComparison.Ordinal))
        );

    private async Task<List<(string Before, string What)>> HistoryAsync() =>
        [
            .. from line in (await Fixture.RunAsync(0, $"dr-restore history namespace/{Fixture.Space}")).Out.Split('\n')
            let words = line.Split(["--at ", $"pvc/{Fixture.Space}/data: "], StringSplitOptions.TrimEntries)
            where words.Length == 3
            select (words[1], words[2]),
        ];
}
