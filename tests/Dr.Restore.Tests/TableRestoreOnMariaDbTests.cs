using Dr.Testing.Servers;

namespace Dr.Restore.Tests;

public sealed class TableRestoreOnMariaDbTests(SharedMariaDb mariaDb)
    : TableRestoreTests(async () => await mariaDb.GetAsync())
{
    [Fact]
    public async Task The_history_of_a_versioned_table_is_kept()
    {
        await Tables.ExecuteAsync(
            "CREATE TABLE price (value INT) WITH SYSTEM VERSIONING; INSERT INTO price VALUES (1); UPDATE price SET value = 2"
        );
        await Tables.BackUpAsync();

        Assert.Contains("mysql.old-table-kept", TableFixture.Codes(await Tables.ReplaceAsync(3, "price")));

        var old = await Tables.AskAsync("SHOW TABLES LIKE 'dr_replaced%'");
        Assert.Equal("2", await Tables.AskAsync($"SELECT COUNT(*) FROM {old} FOR SYSTEM_TIME ALL"));
    }

    [Theory]
    [InlineData(
        "CREATE TABLE price (cents INT) WITH SYSTEM VERSIONING SELECT 1 AS cents; DELETE FROM price",
        "history"
    )]
    [InlineData("DO 1", "still being changed")]
    public async Task A_schema_is_not_dropped_if_its_dump_would_lack_rows(string change, string reason)
    {
        await Tables.ExecuteAsync(change);
        var run = Tables.ReplaceAsync(1);
        var written = 0;
        while (!run.IsCompleted)
        {
            await Tables.ExecuteAsync($"INSERT INTO audit VALUES ({++written}); DO SLEEP(0.02)");
        }

        Assert.Contains(reason, (await run).Error, StringComparison.Ordinal);
        Assert.Equal($"{written}", await Tables.AskAsync("SELECT COUNT(*) FROM audit"));
    }
}
