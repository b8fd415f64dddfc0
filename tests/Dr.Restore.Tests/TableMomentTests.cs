using Dr.Testing;

namespace Dr.Restore.Tests;

public sealed class TableMomentTests
{
    private const string Columns = """
        id INT PRIMARY KEY, a TINYINT, b SMALLINT, c MEDIUMINT, d BIGINT, e FLOAT, f DOUBLE, g DECIMAL(23, 11), h BIT(11), i YEAR, j DATE, k TIME(3),
        l DATETIME(5), m TIMESTAMP(1) NULL, n CHAR(3), o CHAR(255), p VARCHAR(10), q VARCHAR(1000), r TINYBLOB, s TEXT, t LONGBLOB, u ENUM('x', 'y'),
        v SET('x', 'y'), w JSON, x GEOMETRY, y BINARY(2)
        """;

    private const string Values = """
        1, 2, 3, 4, 5.5, 6.5, 7.25, b'101', 2026, '2026-12-24', '14:32:00.123', '2026-12-24 14:32:00.12345', '2026-12-24 14:32:00.1', 'abc', 'größe',
        'private', REPEAT('q', 300), 'r', 's', 't', 'y', 'x,y', '{"a": "long enough for a partial update", "b": 1}', POINT(1, 2), 'yy'
        """;

    [Theory]
    [InlineData(FollowedDatabase.MariaDb)]
    [InlineData(FollowedDatabase.OlderMySql, Traits = [Tier.Name, Tier.Slow])]
    [InlineData(FollowedDatabase.MySql, Traits = [Tier.Name, Tier.Slow])]
    public async Task History_counts_the_rows_of_every_column_type_and_a_dropped_table_returns_with_its_last_rows(
        string product
    )
    {
        await using var database = await FollowedDatabase.StartAsync(product);
        var follower = database.Follower;
        await database.ExecuteAsync($"CREATE TABLE wide ({Columns}) DEFAULT CHARSET utf8mb4");
        await database.ExecuteAsync($"INSERT INTO wide VALUES (1, {Values}), (2, {Values}), (3, {Values})");
        await database.ExecuteAsync(
            "BEGIN; INSERT INTO wide (id) VALUES (4); INSERT INTO wide (id) VALUES (5); INSERT INTO host VALUES (2); COMMIT"
        );
        await database.ExecuteAsync(
            $"{(product == FollowedDatabase.MySql ? "SET binlog_row_value_options = PARTIAL_JSON; " : "")}UPDATE wide SET a = 9, w = JSON_SET(w, '$.b', 2) WHERE id < 5"
        );
        var moment = await follower.CaughtUpAsync();
        await database.ExecuteAsync("SET binlog_row_image = MINIMAL; DELETE FROM wide WHERE id IN (1, 5)");
        await database.ExecuteAsync("DROP TABLE wide; INSERT INTO host VALUES (3)");

        var restored = await follower.RestoreAsync(
            0,
            "restore",
            "mysql:cattle.wide",
            "--before-deletion",
            "--yes",
            "--json"
        );
        var history = await follower.RestoreAsync(0, "history", "mysql:cattle.wide", "--json");

        Assert.Equal("reached", $"{Assert.Single(restored.Json["rows"]!.AsArray())!["state"]}");
        Assert.Equal(
            "2:9,3:9,4:9",
            await database.ScalarAsync("SELECT GROUP_CONCAT(id, ':', a ORDER BY id) FROM wide")
        );
        Assert.Equal("3", await database.ScalarAsync("SELECT COUNT(*) FROM host"));
        Assert.Equal(
            ["created CREATE", "created 3", "created 2", "changed 4", "deleted 2", "deleted DROP"],
            history.Json["entries"]!
                .AsArray()
                .SelectMany(entry => entry!["changes"]!.AsArray())
                .Take(6)
                .Select(change => $"{change!["change"]} {change["rows"]}{$"{change["statement"]}".Split(' ')[0]}")
        );
        Assert.DoesNotContain("private", history.Out, StringComparison.Ordinal);

        var refused = await follower.RestoreAsync(1, "restore", "mysql:cattle.host", "--from", "latest", "--yes");
        await follower.RestoreAsync(0, "restore", "mysql:cattle.host", "--at", moment, "--as", "beside", "--yes");

        Assert.Contains("--overwrite", refused.Error, StringComparison.Ordinal);
        Assert.Equal(
            "1,2 3",
            await database.ScalarAsync(
                "SELECT CAST(CONCAT(GROUP_CONCAT(id ORDER BY id), ' ', (SELECT COUNT(*) FROM host)) AS CHAR) FROM beside.host"
            )
        );
    }

    [Fact, Slow]
    public async Task The_table_that_a_restore_replaces_is_not_a_deletion_to_undo()
    {
        await using var database = await FollowedDatabase.StartAsync(FollowedDatabase.MariaDb);
        await database.Follower.CaughtUpAsync();
        await database.ExecuteAsync("INSERT INTO host VALUES (2); TRUNCATE host");

        for (var round = 0; round < 2; round++)
        {
            await database.Follower.RestoreAsync(
                0,
                "restore",
                "mysql:cattle.host",
                "--before-deletion",
                "--overwrite",
                "--yes"
            );

            Assert.Equal("2", await database.ScalarAsync("SELECT COUNT(*) FROM host"));
        }
    }

    [Fact, Slow]
    public async Task A_replaced_table_is_kept_although_changes_are_stored_because_the_log_may_lack_rows()
    {
        await using var database = await FollowedDatabase.StartAsync(FollowedDatabase.MariaDb);
        await database.Follower.CaughtUpAsync();
        await database.ExecuteAsync("SET sql_log_bin = 0; INSERT INTO host VALUES (2); SET sql_log_bin = 1");

        await database.Follower.RestoreAsync(
            0,
            "restore",
            "mysql:cattle.host",
            "--from",
            "latest",
            "--overwrite",
            "--yes"
        );

        var old = await database.ScalarAsync("SHOW TABLES LIKE 'dr_replaced%'");
        Assert.Equal("2", await database.ScalarAsync($"SELECT COUNT(*) FROM {old}"));
    }
}
