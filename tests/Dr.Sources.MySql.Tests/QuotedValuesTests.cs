using Dr.Sources.MySql.Client;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests;

/// <summary>A server quotes rejected values in its errors, and a row may contain a password.</summary>
public sealed class QuotedValuesTests(SharedMariaDb mariaDb, SharedMySql mySql)
{
    private const string Planted = "it's-planted";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Name, Tier.Slow])]
    public async Task The_error_names_the_target_of_a_rejected_value_but_not_the_value(bool isMySql)
    {
        SqlServer server = isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("CHARACTER SET utf8mb4", Cancellation);
        const string value = $"{Planted}' for key";
        await server.ExecuteAsync(
            "CREATE TABLE t (v VARCHAR(99), n INT, d DATETIME, UNIQUE KEY by_v (v));"
                + $"INSERT INTO t (v) VALUES (\"{value}\")",
            schema,
            Cancellation
        );
        await using var session = await DumpFixture.OpenAsync(server);
        await session.ExecuteAsync($"USE {schema}", "use it", Cancellation);
        await session.ExecuteAsync("SET SESSION sql_mode = 'STRICT_ALL_TABLES'", "be strict", Cancellation);
        foreach (
            var (refused, kept) in new[]
            {
                ($"INSERT INTO t (v) VALUES (\"{value}\")", "by_v"),
                ($"INSERT INTO t (n) VALUES (\"{value}\")", "column"),
                ($"INSERT INTO t (d) VALUES (\"{value}\")", "column"),
                ($"INSERT INTO t (n) VALUES (1 \"{value}\")", "at line 1"),
                ($"UPDATE t SET n = CAST(\"{value}\" AS SIGNED)", "INTEGER"),
            }
        )
        {
            var error = await Assert.ThrowsAsync<DatabaseException>(() =>
                session.ExecuteAsync(refused, "try it", Cancellation)
            );

            Assert.DoesNotContain("planted", $"{error}", StringComparison.Ordinal);
            Assert.Contains(kept, error.Message, StringComparison.Ordinal);
        }
    }
}
