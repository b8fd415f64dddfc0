using System.Text.RegularExpressions;
using Dr.Testing;
using Dr.Testing.CommandLine;

namespace Dr.Restore.Tests;

/// <summary>Which deletion <c>restore --before-deletion</c> undoes, and what it says about the changes that it discards.</summary>
[Slow]
public sealed class TableDeletionTests
{
    private const string Digits =
        "(SELECT 0 n UNION SELECT 1 UNION SELECT 2 UNION SELECT 3 UNION SELECT 4 UNION SELECT 5 UNION SELECT 6 UNION SELECT 7 UNION SELECT 8 UNION SELECT 9)";
    private const string Hundred = $"SELECT 100 + 10 * a.n + b.n AS id FROM {Digits} a, {Digits} b";

    [Theory]
    [InlineData(FollowedDatabase.MariaDb)]
    [InlineData(FollowedDatabase.MySql)]
    public async Task A_routine_deletion_is_not_the_mistake_and_the_discarded_changes_are_counted(string product)
    {
        await using var database = await StartAsync(product);
        await database.ExecuteAsync(
            $"INSERT INTO host {Hundred}; DELETE FROM host WHERE id = 100; INSERT INTO host VALUES (2)"
        );
        await database.ExecuteAsync(
            "DELETE FROM host WHERE id > 100; INSERT INTO host VALUES (3), (4); DELETE FROM host WHERE id = 3"
        );

        var plan = await UndoAsync(database, 0, "mysql:cattle.host", "--overwrite", "--dry-run");
        var report = await UndoAsync(database, 0, "mysql:cattle.host", "--overwrite");

        Assert.All(
            [plan, report],
            run =>
                Assert.Contains(
                    "102 later row changes (2 inserted, 0 updated, 100 deleted)",
                    Regex.Replace(run.Out, @"\s+", " "),
                    StringComparison.Ordinal
                )
        );
        Assert.Equal("101", await database.ScalarAsync("SELECT COUNT(*) FROM host"));
        await database.ExecuteAsync("INSERT INTO host VALUES (5)");
        await UndoAsync(database, 2, "mysql:cattle.host", "--overwrite");
    }

    [Theory]
    [InlineData(FollowedDatabase.MariaDb)]
    [InlineData(FollowedDatabase.MySql)]
    public async Task With_a_cascade_and_an_older_deletion_the_user_chooses(string product)
    {
        await using var database = await StartAsync(product);
        await database.ExecuteAsync(
            "CREATE TABLE label (id INT PRIMARY KEY, host_id INT DEFAULT 1, FOREIGN KEY (host_id) REFERENCES host (id) ON DELETE CASCADE)"
        );
        await database.ExecuteAsync(
            $"CREATE TRIGGER check_label BEFORE INSERT ON label FOR EACH ROW SET NEW.id = ABS(NEW.id); INSERT INTO label (id) {Hundred}"
        );
        await database.ExecuteAsync("DELETE FROM label WHERE id < 150; INSERT INTO label VALUES (1, 1)");
        await database.Follower.CaughtUpAsync();
        await database.ExecuteAsync("DELETE FROM host");

        var refused = await UndoAsync(database, 2, "mysql:cattle.host", "mysql:cattle.label", "--overwrite");
        var history = await database.Follower.RestoreAsync(0, "history", "mysql:cattle.label");

        Assert.Contains("cattle.label: 50 rows", refused.Error, StringComparison.Ordinal);
        Assert.Contains("by cascade from cattle.host", history.Out, StringComparison.Ordinal);
        var moment = Regex.Match(refused.Error, @"--at (\S+) .*by cascade").Groups[1].Value;
        await database.Follower.RestoreAsync(
            0,
            "restore",
            "mysql:cattle.host",
            "mysql:cattle.label",
            "--at",
            moment,
            "--overwrite",
            "--yes"
        );
        Assert.Equal("51", await database.ScalarAsync("SELECT COUNT(*) FROM label"));

        // The statements of the swap are replayed too.
        await database.ExecuteAsync("INSERT INTO label VALUES (-2, 1)");
        await database.Follower.RestoreAsync(
            0,
            "restore",
            "mysql:cattle",
            "--at",
            await database.Follower.CaughtUpAsync(),
            "--as",
            "beside",
            "--yes"
        );
        await database.ExecuteAsync("INSERT INTO beside.label VALUES (-3, 1)");
        Assert.Equal("53", await database.ScalarAsync("SELECT COUNT(*) FROM beside.label WHERE id > 0"));
    }

    [Theory]
    [InlineData(FollowedDatabase.MariaDb, "ALTER TABLE part TRUNCATE PARTITION low")]
    [InlineData(FollowedDatabase.MySql, "ALTER TABLE part DROP PARTITION low")]
    [InlineData(FollowedDatabase.MariaDb, "CREATE OR REPLACE TABLE part (id INT NOT NULL)")]
    public async Task DDL_that_removes_rows_is_a_deletion(string product, string mistake)
    {
        await using var database = await StartAsync(product);
        await database.ExecuteAsync(
            "CREATE TABLE part (id INT PRIMARY KEY) PARTITION BY RANGE (id) (PARTITION low VALUES LESS THAN (150), PARTITION high VALUES LESS THAN MAXVALUE)"
        );
        await database.ExecuteAsync($"INSERT INTO part {Hundred}; {mistake}");

        await UndoAsync(database, 0, "mysql:cattle.part", "--overwrite");

        Assert.Equal("100", await database.ScalarAsync("SELECT COUNT(*) FROM part"));
    }

    [Theory]
    [InlineData(FollowedDatabase.MariaDb)]
    [InlineData(FollowedDatabase.MySql)]
    public async Task A_dropped_schema_is_listed_and_returns_in_one_command(string product)
    {
        await using var database = await StartAsync(product);
        await database.ExecuteAsync("CREATE VIEW hosts AS SELECT id FROM host");
        await database.Follower.CaughtUpAsync();
        await database.Follower.RestoreAsync(1, "restore", "mysql:cattle", "--from", "latest", "--overwrite", "--yes");
        await database.ExecuteAsync("INSERT INTO host VALUES (2); DROP DATABASE cattle");

        await database.Follower.RestoreAsync(0, "restore", "mysql:cattle", "--yes");

        Assert.Equal("2", await database.ScalarAsync("SELECT COUNT(*) FROM hosts"));
        Assert.Contains(
            "DROP DATABASE",
            (await database.Follower.RestoreAsync(0, "history", "mysql:cattle.host")).Out,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(FollowedDatabase.MariaDb, "CHANGE MASTER TO MASTER_HOST = 'primary.invalid'")]
    [InlineData(FollowedDatabase.MySql, "CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'primary.invalid'")]
    public async Task A_replica_is_refused(string product, string replicate)
    {
        await using var database = await StartAsync(product);
        await database.ExecuteAsync($"DELETE FROM host; {replicate}");

        var refused = await database.Follower.RestoreAsync(
            1,
            "restore",
            "mysql:cattle.host",
            "--from",
            "latest",
            "--overwrite",
            "--yes"
        );

        Assert.Contains("host: primary.invalid", refused.Error, StringComparison.Ordinal);
        Assert.Equal("0", await database.ScalarAsync("SELECT COUNT(*) FROM host"));
    }

    private static async Task<FollowedDatabase> StartAsync(string product)
    {
        var database = await FollowedDatabase.StartAsync(product);
        await database.Follower.CaughtUpAsync();
        return database;
    }

    private static Task<ProgramRun> UndoAsync(FollowedDatabase database, int exitCode, params string[] arguments) =>
        database.Follower.RestoreAsync(exitCode, ["restore", .. arguments, "--before-deletion", "--yes"]);
}
