using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Sources.MySql.Planning;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>Events that must not exist, that a server does not keep, or that it cannot create.</summary>
[Collection(nameof(DatabaseCollection))]
public sealed class EventRestoreTests(SharedMariaDb mariaDb, SharedMySql mySql) : IAsyncLifetime
{
    private readonly DatabaseFixture _fixture = new();
    private SqlServer _server = null!;
    private string _schema = "";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _server = await mariaDb.GetAsync();
        _schema = await _server.CreateSchemaAsync("", Cancellation);
        await _server.ExecuteAsync(
            "CREATE TABLE t (id INT PRIMARY KEY); CREATE EVENT daily ON SCHEDULE EVERY 1 DAY DO DELETE FROM t",
            _schema,
            Cancellation
        );
    }

    [Fact]
    public async Task Events_of_a_replaced_schema_do_not_run_on_the_restored_rows()
    {
        await _server.ExecuteAsync("DROP EVENT daily", _schema, Cancellation);
        var source = await _fixture.CaptureAsync(_server, 1 << 20, _schema);
        var back = await _server.CreateSchemaAsync("", Cancellation);
        await _server.ExecuteAsync("CREATE EVENT old ON SCHEDULE EVERY 1 DAY DO DELETE FROM t", back, Cancellation);

        await _fixture.RunAsync(
            _fixture.Inventory(_server, $"schemas: {{{_schema}: {back}}}\noverwrite: replace"),
            source,
            Cancellation
        );

        Assert.Null(await EventsAsync(back));
    }

    [Fact]
    public async Task A_one_time_event_whose_time_has_passed_is_reported()
    {
        await _server.ExecuteAsync(
            "SET timestamp = UNIX_TIMESTAMP('2020-01-01'); CREATE EVENT once ON SCHEDULE AT '2020-01-02' DO DELETE FROM t",
            _schema,
            Cancellation
        );

        await IsReportedAsync("once", await _fixture.CaptureAsync(_server, 1 << 20, _schema));
    }

    [Fact]
    public async Task An_event_with_an_unknown_time_zone_is_reported_and_all_others_are_created()
    {
        await _server.ExecuteAsync(
            "SET time_zone = '+01:00'; CREATE EVENT abroad ON SCHEDULE EVERY 1 DAY DO DELETE FROM t",
            _schema,
            Cancellation
        );
        var source = await _fixture.CaptureAsync(_server, 1 << 20, _schema);

        await IsReportedAsync(
            "abroad",
            await _fixture.RewriteAsync(source, "'+01:00'", "'Europe/Berlin'", Cancellation)
        );
    }

    [Fact, Slow]
    public async Task An_event_with_an_unknown_SQL_mode_is_created_and_reported()
    {
        await _server.ExecuteAsync(
            "SET sql_mode = 'EMPTY_STRING_IS_NULL'; CREATE EVENT loose ON SCHEDULE EVERY 1 DAY DO DELETE FROM t",
            _schema,
            Cancellation
        );
        var source = await _fixture.CaptureAsync(_server, 1 << 20, _schema);

        var report = await _fixture.RunAsync(_fixture.Inventory(await mySql.GetAsync()), source, Cancellation);

        var reported = Assert.Single(report.Findings, finding => finding.Code == "mysql.mode-unknown");
        Assert.Equal((Severity.Warning, _schema), (reported.Severity, reported.Subject));
        Assert.Contains(" EMPTY_STRING_IS_NULL,", reported.Message, StringComparison.Ordinal);
        Assert.Equal(2, report.MySql!.Events);
    }

    public ValueTask DisposeAsync()
    {
        _fixture.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task IsReportedAsync(string name, RestoreSource source)
    {
        var back = _server.UnusedSchema();

        var report = await _fixture.RunAsync(_server, _schema, back, source, Cancellation);

        var reported = Assert.Single(report.Findings, finding => finding.Severity > Severity.Notice);
        Assert.Equal(("mysql.event-missing", $"{back}.{name}"), (reported.Code, reported.Subject));
        Assert.Equal("daily", await EventsAsync(back));
    }

    private Task<string?> EventsAsync(string schema) =>
        _server.ScalarAsync(
            $"SELECT GROUP_CONCAT(EVENT_NAME) FROM information_schema.EVENTS WHERE EVENT_SCHEMA = '{schema}'",
            cancellationToken: Cancellation
        );
}
