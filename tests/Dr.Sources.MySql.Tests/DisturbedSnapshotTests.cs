using Dr.Errors;
using Dr.Sources.MySql.Capture;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests;

/// <summary>A dump that is disrupted or aborted reports it, and the server keeps running.</summary>
[Collection(nameof(DumpCollection))]
public sealed class DisturbedSnapshotTests(SharedMariaDb mariaDb) : IDisposable
{
    private readonly DumpFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    // Other backup programs do this. In MySQL a flush waits for locked tables, and a session that opens one of them waits for the flush.
    [Fact, Slow]
    public async Task A_concurrent_table_flush_waits_for_the_dump_and_does_not_block_it()
    {
        await using var server = await MySqlServer.StartAsync(cancellationToken: Cancellation);
        var schema = await server.CreateSchemaAsync("", Cancellation);
        const string tables =
            "CREATE TABLE old (id INT PRIMARY KEY) ENGINE=MyISAM; INSERT INTO old VALUES (1); "
            + "CREATE TABLE new (id INT PRIMARY KEY); INSERT INTO new VALUES (1), (2)";
        await server.ExecuteAsync(tables, schema, Cancellation);
        var flushing = Task.CompletedTask;
        _fixture.Health = async () =>
        {
            flushing = server.ExecuteAsync("FLUSH TABLES", schema, Cancellation);
            await DumpFixture.AwaitSessionAsync(server, "info = 'FLUSH TABLES' AND state LIKE 'Waiting%'");
        };

        var dump = await DumpAsync(server, schema);

        Assert.Equal(3, dump.Facts.Rows);
        await flushing;
    }

    [Fact]
    public async Task A_killed_connection_is_replaced_by_another_of_the_same_snapshot()
    {
        var server = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await Dataset.FilledCattle.LoadAsync(server, schema, Cancellation);
        var account = await server.CreateUserAsync($"killed_{schema}", ["ALL ON *.*"], Cancellation);
        var before = await DumpFixture.DigestsAsync(server, schema);
        var killed = false;
        _fixture.Started = async name =>
        {
            if (!killed && name.ToString().Contains("10-data-00003", StringComparison.Ordinal))
            {
                killed = true;
                var reader = await server.ScalarAsync(
                    $"SELECT MAX(id) FROM information_schema.processlist WHERE user = '{account.User}'",
                    null,
                    Cancellation
                );
                await server.ExecuteAsync($"KILL {reader}", null, Cancellation);
                await server.ExecuteAsync("DELETE FROM audit_log", schema, Cancellation);
            }
        };

        var options = new MySqlCaptureOptions { Schemas = [schema], ChunkSize = 64 << 10 };
        var dump = await _fixture.DumpAsync(server, options, account);

        Assert.True(killed);
        Assert.Equal(before, dump.Digests);
    }

    [Fact]
    public async Task A_lost_server_gives_a_clear_error()
    {
        var server = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await Dataset.FilledCattle.LoadAsync(server, schema, Cancellation);
        var account = await server.CreateUserAsync($"gone_{schema}", ["ALL ON *.*"], Cancellation);
        _fixture.Health = () => server.KillConnectionsAsync(account.User, Cancellation);

        var failure = await Assert.ThrowsAsync<SourceUnavailableException>(() => DumpAsync(server, schema, account));

        Assert.Contains(server.Address, failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(account.Password, failure.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Non_transactional_tables_stay_locked_until_they_are_read()
    {
        var server = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync(
            "CREATE TABLE m (id INT PRIMARY KEY) ENGINE=MyISAM; INSERT INTO m VALUES (1); "
                + "CREATE TABLE t (id INT PRIMARY KEY) ENGINE=InnoDB; CREATE VIEW last_ AS SELECT 1",
            schema,
            Cancellation
        );
        Task write = Task.CompletedTask;
        _fixture.Health = async () =>
        {
            write = server.ExecuteAsync("INSERT INTO m VALUES (2)", schema, Cancellation);
            await DumpFixture.AwaitSessionAsync(server, "state LIKE 'Waiting for table%'");
        };
        _fixture.Started = name =>
            DumpFixture.IsCode(name) ? write.WaitAsync(Waiting.WaitTimeout, Cancellation) : Task.CompletedTask;

        var dump = await DumpAsync(server, schema);

        Assert.Equal(1, dump.Facts.Rows);
        Assert.Contains(dump.Report.Findings, finding => finding.Code == "mysql.not-transactional");
    }

    [Fact]
    public async Task A_wrong_password_is_rejected_and_never_printed()
    {
        var server = await mariaDb.GetAsync();
        var account = await server.CreateUserAsync("wrong", ["SELECT ON *.*"], Cancellation);
        await server.ExecuteAsync("SET PASSWORD FOR wrong@'%' = PASSWORD('another')", null, Cancellation);

        var failure = await Assert.ThrowsAnyAsync<DrException>(() => DumpAsync(server, "mysql", account));

        Assert.Contains("1045", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(account.Password, failure.ToString(), StringComparison.Ordinal);
    }

    public void Dispose() => _fixture.Dispose();

    private Task<Dump> DumpAsync(SqlServer server, string schema, SqlAccount? account = null) =>
        _fixture.DumpAsync(server, new MySqlCaptureOptions { Schemas = [schema] }, account);
}
