using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Infrastructure.Tests.Servers;

/// <summary>Checks the test kit's MariaDB server.</summary>
[Slow]
public sealed class MariaDbServerTests(SharedMariaDb shared) : SqlServerTests
{
    private protected override async Task<SqlServer> SharedAsync() => await shared.GetAsync();

    private protected override async Task<SqlServer> StartAsync(SqlServerOptions options) =>
        await MariaDbServer.StartAsync(options, Cancellation);

    [Fact]
    public async Task The_server_is_version_10_11_and_counts_transactions_by_GTID()
    {
        var server = await shared.GetAsync();
        Assert.StartsWith(
            "10.11.",
            await server.ScalarAsync("SELECT VERSION()", null, Cancellation),
            StringComparison.Ordinal
        );
        await server.CreateSchemaAsync(cancellationToken: Cancellation);
        Assert.Matches("^0-1-[0-9]+(,|$)", await server.ScalarAsync("SELECT @@gtid_binlog_pos", null, Cancellation));
    }
}
