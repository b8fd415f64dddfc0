using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Testing;
using Dr.Testing.Servers;
using MySqlConnector;

namespace Dr.Sources.MySql.Tests;

/// <summary>A capture is consistent despite concurrent writes, and anything that prevents this is reported.</summary>
[Collection(nameof(DumpCollection))]
public sealed class SnapshotTests(SharedMariaDb mariaDb, SharedMySql mySql) : IDisposable
{
    private readonly DumpFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task All_tables_are_consistent_on_MariaDB_during_concurrent_transfers() =>
        await IsOneMomentAsync(
            await mariaDb.GetAsync(),
            "backup-stage",
            ["SELECT, SHOW VIEW, TRIGGER, EVENT, RELOAD, PROCESS, BINLOG MONITOR ON *.*"]
        );

    [Theory, Slow]
    [InlineData("read-lock", "RELOAD, PROCESS")]
    [InlineData("table-locks", "LOCK TABLES")]
    public async Task All_tables_are_consistent_on_MySQL_during_concurrent_transfers(string strategy, string rights) =>
        await IsOneMomentAsync(
            await mySql.GetAsync(),
            strategy,
            [$"SELECT, SHOW VIEW, TRIGGER, EVENT, {rights}, REPLICATION CLIENT ON *.*"]
        );

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Name, Tier.Slow])]
    public async Task Without_the_global_lock_privilege_table_locks_are_used(bool isMySql) =>
        await IsOneMomentAsync(
            await ServerAsync(isMySql),
            "table-locks",
            ["SELECT, SHOW VIEW, TRIGGER, EVENT, LOCK TABLES ON *.*"]
        );

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Name, Tier.Slow])]
    public async Task Without_any_lock_privilege_one_connection_reads_everything(bool isMySql) =>
        await IsOneMomentAsync(
            await ServerAsync(isMySql),
            "one-connection",
            ["SELECT, SHOW VIEW, TRIGGER, EVENT ON *.*"]
        );

    [Fact]
    public async Task Check_reports_missing_backup_privileges_and_also_works_over_a_socket()
    {
        var server = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("", Cancellation);
        var account = await server.CreateUserAsync(
            $"poor_{schema}",
            ["SELECT, SHOW VIEW, TRIGGER, EVENT, RELOAD ON *.*", "SELECT ON mysql.proc"],
            Cancellation
        );
        var options = new MySqlCaptureOptions { Schemas = [schema] };

        var poor = await ServerCheck.RunAsync(
            DumpFixture.Connection(server, account),
            options,
            _ => null,
            Cancellation
        );
        var socket = new MySqlConnectionOptions { Socket = server.Socket, User = server.Root.User };
        var rich = await ServerCheck.RunAsync(socket, options, _ => null, Cancellation);

        string[] reported =
        [
            "mysql.replication-hidden",
            "mysql.renames-hidden",
            "mysql.tables-kept",
            "mysql.no-position",
        ];
        Assert.Equal(reported, poor.Findings.Select(finding => finding.Code));
        Assert.Empty(rich.Findings);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Name, Tier.Slow])]
    public async Task Check_names_a_schema_whose_new_tables_would_not_be_in_utf8(bool isMySql)
    {
        var server = await ServerAsync(isMySql);
        var schema = await server.CreateSchemaAsync("CHARACTER SET latin1", Cancellation);
        var options = new MySqlCaptureOptions { Schemas = [schema] };

        var inspection = await ServerCheck.RunAsync(DumpFixture.Connection(server), options, _ => null, Cancellation);

        var reported = Assert.Single(inspection.Findings, finding => finding.Code == "mysql.character-set");
        Assert.Equal($"`{schema}`", reported.Subject);
        Assert.Contains("latin1", reported.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Objects_hidden_from_the_account_fail_the_dump_and_the_missing_grant_is_named()
    {
        var server = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("", Cancellation);
        var account = await server.CreateUserAsync($"blind_{schema}", [$"SELECT, TRIGGER ON {schema}.*"], Cancellation);

        var failure = await Assert.ThrowsAsync<DrException>(() => DumpAsync(server, schema, account));

        Assert.Contains($"SHOW VIEW, EVENT ON `{schema}`.*", failure.Hint, StringComparison.Ordinal);
        Assert.Contains("`mysql`.`proc`", failure.Hint, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Name, Tier.Slow])]
    public async Task A_Liquibase_lock_is_reported_with_its_holder(bool isMySql)
    {
        var server = await ServerAsync(isMySql);
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync(
            "CREATE TABLE DATABASECHANGELOGLOCK (ID INT PRIMARY KEY, LOCKED BIT(1), LOCKGRANTED DATETIME, LOCKEDBY VARCHAR(255)); "
                + "INSERT INTO DATABASECHANGELOGLOCK VALUES (1, b'1', NOW(), 'rancher-1')",
            schema,
            Cancellation
        );

        var dump = await DumpAsync(server, schema);

        var reported = Assert.Single(dump.Report.Findings, finding => finding.Code == "mysql.liquibase-locked");
        Assert.Contains("rancher-1", reported.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_schema_without_tables_is_reported_as_empty()
    {
        var server = await mariaDb.GetAsync();

        var dump = await DumpAsync(server, await server.CreateSchemaAsync("", Cancellation));

        Assert.Contains(dump.Report.Findings, finding => finding.Code == "mysql.schema-empty");
    }

    [Theory]
    [InlineData(false, "SET SESSION gtid_domain_id = 77", @"\b77-\d+-(\d+)")]
    [InlineData(
        true,
        "SET SESSION gtid_next = 'AUTOMATIC:counted'",
        @":counted:1-(\d+)",
        Traits = [Tier.Name, Tier.Slow]
    )]
    public async Task The_position_is_that_of_the_last_transaction_in_the_dump(bool isMySql, string apart, string count)
    {
        var server = await ServerAsync(isMySql);
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync("CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY)", schema, Cancellation);
        using var enough = new UntilDisposed(Cancellation);
        var written = 0;
        var writers = Enumerable
            .Range(0, 3)
            .Select(_ => InsertAsync(server, schema, apart, () => Interlocked.Increment(ref written), enough.Token))
            .ToList();
        await Waiting.UntilAsync(
            "the writers write",
            Waiting.WaitTimeout,
            _ => Task.FromResult(Volatile.Read(ref written) > 100),
            Cancellation
        );

        var dump = await DumpAsync(server, schema);

        await enough.CancelAsync();
        await Task.WhenAll(writers);
        var position = Regex.Match(dump.Facts.Position!.Gtid!, count);
        Assert.Equal($"{dump.Facts.Rows}", position.Groups[1].Value);
        Assert.InRange(dump.Facts.Rows, 100, written - 1);
    }

    public void Dispose() => _fixture.Dispose();

    private async Task<SqlServer> ServerAsync(bool isMySql) =>
        isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();

    private Task<Dump> DumpAsync(SqlServer server, string schema, SqlAccount? account = null) =>
        _fixture.DumpAsync(server, new MySqlCaptureOptions { Schemas = [schema] }, account);

    private Task IsOneMomentAsync(SqlServer server, string strategy, IReadOnlyList<string> grants) =>
        new OneMoment(_fixture).HoldsAsync(server, strategy, grants);

    private static async Task InsertAsync(
        SqlServer server,
        string schema,
        string apart,
        Action written,
        CancellationToken enough
    )
    {
        await using var connection = await server.OpenAsync(schema, cancellationToken: Cancellation);
        await new MySqlCommand(apart, connection).ExecuteNonQueryAsync(Cancellation);
        while (!enough.IsCancellationRequested)
        {
            await new MySqlCommand("INSERT INTO t VALUES ()", connection).ExecuteNonQueryAsync(Cancellation);
            written();
        }
    }
}
