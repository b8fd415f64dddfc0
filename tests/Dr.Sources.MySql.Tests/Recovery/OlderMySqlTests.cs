using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>Most Rancher 1.x installations run on MySQL 5.7; 8.0 and 8.4 are its successors.</summary>
[Collection(nameof(DatabaseCollection))]
[Slow]
public sealed class OlderMySqlTests(OlderMySql older, SharedMariaDb mariaDb, SharedMySql mySql)
    : IClassFixture<OlderMySql>,
        IDisposable
{
    private readonly DatabaseFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("5.7.20")]
    [InlineData("8.0.33")]
    [InlineData("8.4.2")]
    public async Task Edge_cases_are_restored_on_the_same_release_and_on_the_newest(string version)
    {
        var server = await older.GetAsync(version);
        var schema = await server.CreateSchemaAsync("CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci", Cancellation);
        await Dataset.EdgeCases.LoadAsync(server, schema, Cancellation);

        await _fixture.MoveAsync(server, server, schema, server.UnusedSchema(), Cancellation);
        await _fixture.MoveAsync(server, await mySql.GetAsync(), schema, schema, Cancellation);
    }

    [Theory]
    [InlineData("5.7.20")]
    [InlineData("8.0.33")]
    [InlineData("8.4.2")]
    public async Task Rancher_s_database_moves_to_MariaDB_and_back(string version)
    {
        var server = await older.GetAsync(version);
        var target = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("CHARACTER SET utf8", Cancellation);
        await Dataset.FilledCattle.LoadAsync(server, schema, Cancellation);

        await _fixture.MoveAsync(server, target, schema, schema, Cancellation);
        await _fixture.MoveAsync(target, server, schema, server.UnusedSchema(), Cancellation);
    }

    [Theory]
    [InlineData("5.7.20", "read-lock", "RELOAD, PROCESS, REPLICATION CLIENT")]
    [InlineData("5.7.20", "table-locks", "LOCK TABLES")]
    [InlineData("8.0.33", "read-lock", "RELOAD, PROCESS, REPLICATION CLIENT")]
    [InlineData("8.4.2", "table-locks", "LOCK TABLES")]
    public async Task All_tables_are_consistent_during_concurrent_transfers(
        string version,
        string strategy,
        string rights
    )
    {
        using var fixture = new DumpFixture();
        await new OneMoment(fixture).HoldsAsync(
            await older.GetAsync(version),
            strategy,
            [$"SELECT, SHOW VIEW, TRIGGER, EVENT, {rights} ON *.*"]
        );
    }

    public void Dispose() => _fixture.Dispose();
}
