using Dr.Findings;
using Dr.Recovery;
using Dr.Sources.MySql.Planning;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>Problems that a schema had at capture time are restored unchanged and reported.</summary>
[Collection(nameof(DatabaseCollection))]
[Slow]
public sealed class TroubledSourceTests(SharedMariaDb mariaDb, SharedMySql mySql) : IDisposable
{
    private readonly DatabaseFixture _fixture = new();
    private SqlServer _server = null!;
    private string _back = "";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Missing_definers_and_orphan_rows_are_reported_and_still_restored(bool isMySql)
    {
        var report = await RestoreAsync(
            isMySql,
            "CREATE DEFINER = `ghost`@`nowhere` PROCEDURE haunted() SELECT 1; SET foreign_key_checks = 0; INSERT INTO big (id, parent) VALUES (90001, 99)"
        );

        Assert.True(report.Degraded);
        Assert.Equal((report.MySql!.Tables, 1L), (report.MySql!.Equal, report.MySql!.Orphans));
        Assert.Contains(
            report.Findings,
            finding => finding is { Code: "mysql.definer-missing", Subject: "ghost@nowhere" }
        );
        Assert.Contains(report.Findings, finding => finding.Code == "mysql.orphans");
        Assert.Equal(
            "ghost@nowhere",
            await _server.ScalarAsync(
                $"SELECT DEFINER FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = '{_back}' AND ROUTINE_NAME = 'haunted'",
                cancellationToken: Cancellation
            )
        );
    }

    [Theory]
    [InlineData(false, "DATABASECHANGELOGLOCK")]
    [InlineData(false, "databasechangeloglock")]
    [InlineData(true, "DATABASECHANGELOGLOCK")]
    public async Task A_Liquibase_lock_held_at_capture_is_reported_and_cleared(bool isMySql, string table)
    {
        var report = await RestoreAsync(
            isMySql,
            $"CREATE TABLE {table} (ID INT PRIMARY KEY, LOCKED BIT(1) NOT NULL, LOCKGRANTED DATETIME, LOCKEDBY VARCHAR(255));"
                + $"INSERT INTO {table} VALUES (1, b'1', '2026-11-22 01:00:00', 'rancher-1 (10.0.0.7)')"
        );

        var reported = Assert.Single(report.Findings, finding => finding.Code == "mysql.liquibase-locked");
        Assert.Contains("rancher-1", reported.Message, StringComparison.Ordinal);
        Assert.Equal("0", await _server.ScalarAsync($"SELECT LOCKED + 0 FROM {table}", _back, Cancellation));
    }

    [Fact]
    public async Task A_schema_that_two_Rancher_servers_changed_at_once_is_reported_and_gets_no_events()
    {
        var report = await RestoreAsync(
            isMySql: false,
            "CREATE TABLE DATABASECHANGELOG (ID VARCHAR(255), AUTHOR VARCHAR(255), FILENAME VARCHAR(255), ORDEREXECUTED INT);"
                + "INSERT INTO DATABASECHANGELOG VALUES ('1', 'r', 'a.xml', 1), ('2', 'r', 'a.xml', 2), ('2', 'r', 'a.xml', 3)"
        );

        var reported = Assert.Single(report.Findings, finding => finding.Code == "mysql.rancher-schema");
        Assert.Equal(Severity.Critical, reported.Severity);
        Assert.Contains(
            "3 change sets are recorded, and only 2 are distinct",
            reported.Message,
            StringComparison.Ordinal
        );
        Assert.Empty(await _server.RowsAsync($"SHOW EVENTS FROM {_back}", cancellationToken: Cancellation));
    }

    [Fact]
    public async Task Tables_that_only_share_the_names_of_Liquibase_tables_are_treated_as_ordinary_tables()
    {
        var report = await RestoreAsync(
            isMySql: false,
            "CREATE TABLE DATABASECHANGELOG (what TEXT); CREATE TABLE DATABASECHANGELOGLOCK (LOCKED INT)"
        );

        Assert.Equal(report.MySql!.Tables, report.MySql!.Equal);
        Assert.False(report.Degraded, string.Join('\n', report.Findings));
    }

    public void Dispose() => _fixture.Dispose();

    /// <summary>Captures the samples plus what these statements add, and restores them to a second schema.</summary>
    private async Task<RestoreReport> RestoreAsync(bool isMySql, string trouble)
    {
        _server = isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();
        _back = _server.UnusedSchema();
        var schema = await _server.CreateSchemaAsync(cancellationToken: Cancellation);
        await Samples.FillAsync(_server, schema, Cancellation);
        await _server.ExecuteAsync(trouble, schema, Cancellation);
        var source = await _fixture.CaptureAsync(_server, 1 << 20, schema);
        return await _fixture.RunAsync(_server, schema, _back, source, Cancellation);
    }
}
