using Dr.Testing;
using Dr.Testing.Servers;
using MySqlConnector;
using static Dr.Restore.Tests.FollowedDatabase;

namespace Dr.Restore.Tests;

/// <summary>A replay gives the source's data, or is refused before a schema is dropped.</summary>
public sealed class DatabaseReplayTests
{
    private const string Replace = "overwrite: replace";

    private const string Migration = """
        SET NAMES utf8mb4 COLLATE utf8mb4_unicode_ci;
        SET time_zone = '+03:00'; ALTER TABLE host ADD seen DATETIME(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6);
        SET explicit_defaults_for_timestamp = OFF; CREATE TABLE implicit (changed TIMESTAMP) CHARSET utf8mb4;
        SET explicit_defaults_for_timestamp = ON; CREATE TABLE explicit (changed TIMESTAMP);
        SET @unused = 0 /*!80011 , default_collation_for_utf8mb4 = utf8mb4_general_ci */;
        CREATE TABLE collated (name TEXT) CHARSET utf8mb4
        """;

    private const string MariaDbMigration = """
        SET lc_time_names = 'de_DE'; ALTER TABLE host ADD german TEXT DEFAULT (DAYNAME(seen));
        SET lc_time_names = 'en_US'; ALTER TABLE host ADD english TEXT DEFAULT (DAYNAME(seen));
        SET STATEMENT max_statement_time = 60, default_storage_engine = Aria FOR CREATE TABLE cattle.prefixed (id INT);
        SET check_constraint_checks = 0; ALTER TABLE host ADD CHECK (id > 5);
        SET binlog_alter_two_phase = ON; ALTER TABLE host ADD phased INT;
        SET sql_if_exists = ON; RENAME TABLE absent TO other, prefixed TO renamed; CREATE TABLE dropped (id INT)
        """;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(MariaDb, MariaDb)]
    [InlineData(MariaDb, NewerMariaDb, Traits = [Tier.Name, Tier.Slow])]
    [InlineData(MySql, MySql, Traits = [Tier.Name, Tier.Slow])]
    [InlineData(OlderMySql, OlderMySql, Traits = [Tier.Name, Tier.Slow])]
    [InlineData(OlderMySql, MySql, Traits = [Tier.Name, Tier.Slow])]
    public async Task DDL_is_replayed_with_the_settings_of_its_session(string source, string target)
    {
        await using var database = await StartAsync(source);
        await using var other = source == target ? null : await StartServerAsync(target);
        await database.ExecuteAsync(Migration);
        if (database.Server is MariaDbServer)
        {
            await database.ExecuteAsync(MariaDbMigration);
            await Assert.ThrowsAsync<MySqlException>(() => database.ExecuteAsync("DROP TABLE dropped, absent"));
            await Assert.ThrowsAsync<MySqlException>(() =>
                database.ExecuteAsync("SET binlog_alter_two_phase = ON; ALTER TABLE host ADD CHECK (id > 9)")
            );
        }

        Assert.Null(await database.Follower.StopAtEndAsync());
        var expected = await DescribeAsync(database.Server);
        await database.ExecuteAsync("DELETE FROM host; SET GLOBAL default_storage_engine = MyISAM");

        var run = await database.RestoreAsync(Replace, other);

        Assert.True(run.ExitCode is 0 or 3, $"{run}");
        Assert.Equal(expected, await DescribeAsync(other ?? database.Server));
    }

    // The update logs the row twice, which is 7.6 MiB in base64. MariaDB accepts that in two halves.
    [Theory]
    [InlineData(MariaDb, 4 << 20)]
    [InlineData(MySql, 8 << 20, Traits = [Tier.Name, Tier.Slow])]
    public async Task A_large_row_is_refused_before_the_drop_and_replays_with_the_limit_of_the_hint(
        string product,
        int needed
    )
    {
        const string State = "SELECT CONCAT_WS(' ', SUM(readers), SUM(LENGTH(body))) FROM file";
        await using var database = await StartAsync(product);
        await database.ExecuteAsync(
            """
            CREATE TABLE file (id INT PRIMARY KEY, readers INT, body LONGBLOB);
            INSERT INTO file VALUES (1, 0, REPEAT('x', 400000)), (2, 0, REPEAT('y', 3000000)); UPDATE file SET readers = 1;
            SET GLOBAL max_allowed_packet = 3145728
            """
        );
        Assert.Null(await database.Follower.StopAtEndAsync());
        await database.ExecuteAsync("UPDATE file SET readers = 2");
        var hint = $"SET GLOBAL max_allowed_packet = {needed}";

        var refused = await database.RestoreAsync(Replace);

        Assert.Equal((1, "4 3400000"), (refused.ExitCode, await database.ScalarAsync(State)));
        Assert.Contains(hint, refused.Error, StringComparison.Ordinal);
        await database.ExecuteAsync(hint);
        var run = await database.RestoreAsync(Replace);
        Assert.True(run.ExitCode is 0 or 3, $"{run}");
        Assert.Equal("2 3400000", await database.ScalarAsync(State));
    }

    [Theory, Slow]
    [InlineData("CREATE VIEW hosts AS SELECT id FROM host", "SET USER")]
    [InlineData(
        "CREATE DEFINER = restorer TRIGGER t BEFORE INSERT ON host FOR EACH ROW SET @a = 1",
        "log_bin_trust_function_creators"
    )]
    [InlineData("SET sql_mode = ''; CREATE TABLE t (id INT) ENGINE = RocksDB", "RocksDB")]
    [InlineData(
        """
            INSERT INTO mysql.time_zone VALUES (9999, 'N'); INSERT INTO mysql.time_zone_name VALUES ('Test/Zone', 9999);
            INSERT INTO mysql.time_zone_transition_type VALUES (9999, 0, 3600, 0, 'TST');
            SET time_zone = 'Test/Zone'; ALTER TABLE host ADD seen DATETIME DEFAULT NOW(); DELETE FROM mysql.time_zone_name
            """,
        "Test/Zone"
    )]
    public async Task DDL_that_the_target_would_reject_is_refused_before_the_drop(string change, string cause)
    {
        await using var database = await StartAsync(MariaDb);
        var account = await database.Server.CreateUserAsync(
            "restorer",
            ["ALL ON cattle.*", "BINLOG REPLAY ON *.*"],
            cancellationToken: Cancellation
        );
        await database.ExecuteAsync(change);
        Assert.Null(await database.Follower.StopAtEndAsync());
        await database.ExecuteAsync("UPDATE host SET id = 7");
        // The server caches time zones.
        await database.Server.RestartAsync(Cancellation);

        var run = await database.RestoreAsync(Replace, account: account);

        Assert.Equal((1, "7"), (run.ExitCode, await database.ScalarAsync("SELECT id FROM host")));
        Assert.Contains(cause, run.Error, StringComparison.Ordinal);
    }

    private static async Task<List<string>> DescribeAsync(SqlServer server)
    {
        const string Columns = """
            SELECT t.table_name, engine, column_name, is_nullable, column_default, collation_name
            FROM information_schema.tables t JOIN information_schema.columns USING (table_schema, table_name)
            WHERE t.table_schema = 'cattle' ORDER BY 1, 3
            """;
        var rows = await server.RowsAsync("SELECT *, CONCAT(seen) FROM host", "cattle", Cancellation);
        return
        [
            .. rows.Concat(await server.RowsAsync(Columns, "cattle", Cancellation))
                .Select(row => string.Join(' ', row)),
        ];
    }
}
