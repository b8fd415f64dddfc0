using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Infrastructure.Tests.Servers;

/// <summary>Checks the test kit's MySQL server.</summary>
[Slow]
public sealed class MySqlServerTests(SharedMySql shared) : SqlServerTests
{
    private protected override async Task<SqlServer> SharedAsync() => await shared.GetAsync();

    private protected override async Task<SqlServer> StartAsync(SqlServerOptions options) =>
        await MySqlServer.StartAsync(options, Cancellation);

    [Fact]
    public async Task The_server_is_version_9_and_counts_transactions_by_GTID()
    {
        var server = await shared.GetAsync();
        Assert.StartsWith(
            "9.",
            await server.ScalarAsync("SELECT VERSION()", null, Cancellation),
            StringComparison.Ordinal
        );
        await server.CreateSchemaAsync(cancellationToken: Cancellation);
        Assert.Matches(
            "^[0-9a-f-]{36}:1(-[0-9]+)?(:|$)",
            await server.ScalarAsync("SELECT @@global.gtid_executed", null, Cancellation)
        );
    }
}
