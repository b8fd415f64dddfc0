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
}
