using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Planning;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>A schema is in use although the restore into it is unfinished. Its backups can be restored.</summary>
[Collection(nameof(DatabaseCollection))]
public sealed class UnfinishedRestoreTests(SharedMariaDb mariaDb, SharedSamples samples) : IDisposable
{
    private readonly DatabaseFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_point_of_a_schema_with_an_unfinished_restore_is_restorable_and_names_the_run()
    {
        var server = await mariaDb.GetAsync();
        var (schema, source) = await samples.GetAsync(server);
        var (used, back) = (server.UnusedSchema(), server.UnusedSchema());
        await _fixture.StopAsync(
            MySqlSteps.Activate,
            RunEventKind.Started,
            stop => _fixture.RunAsync(server, schema, used, source, stop),
            Cancellation
        );
        var run = _fixture.LastRun;

        var point = (RestoreSource.FromPoint)await _fixture.CaptureAsync(server, 1 << 20, used);
        var inspection = await InspectAsync(server, used);
        var report = await _fixture.RunAsync(server, used, back, point, Cancellation);

        Assert.Equal(ItemState.NotChecked, Assert.Single(report.Rows).State);
        Assert.Equal(report.MySql!.Tables, report.MySql!.Equal);
        AssertNames(run, point.Point.Manifest.Findings);
        AssertNames(run, inspection.Findings);
    }

    [Fact]
    public async Task A_journal_that_names_no_run_leaves_nothing_to_resume()
    {
        var server = await mariaDb.GetAsync();
        var schema = await server.CreateSchemaAsync("", Cancellation);
        // the state after a run is killed before it writes its first journal row
        const string journal = "CREATE TABLE dr_restore_journal (what VARCHAR(99) PRIMARY KEY, run_id VARCHAR(64))";
        await server.ExecuteAsync(journal, schema, Cancellation);

        var inspection = await InspectAsync(server, schema);

        var reported = Assert.Single(inspection.Findings, finding => finding.Code == "mysql.restore-unfinished");
        Assert.DoesNotContain("dr-restore resume", reported.Hint, StringComparison.Ordinal);
        Assert.Contains("DROP TABLE", reported.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_older_point_that_contains_an_unfinished_restore_journal_is_restored_without_it()
    {
        var server = await mariaDb.GetAsync();
        var (schema, back) = (await server.CreateSchemaAsync("", Cancellation), server.UnusedSchema());
        await server.ExecuteAsync(
            "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1);"
                + "CREATE TABLE older_journal (what VARCHAR(99) PRIMARY KEY); INSERT INTO older_journal VALUES ('run')",
            schema,
            Cancellation
        );
        var source = await _fixture.CaptureAsync(server, 1 << 20, schema);
        var older = await _fixture.RewriteAsync(source, "older_journal", "dr_restore_journal", Cancellation);

        var report = await _fixture.RunAsync(server, schema, back, older, Cancellation);

        Assert.False(report.Degraded, string.Join("\n", report.Findings));
        Assert.Equal((1, 1L, 1), (report.MySql!.Tables, report.MySql!.Rows, report.MySql!.Equal));
        Assert.Equal("t", Assert.Single(await server.RowsAsync("SHOW TABLES", back, Cancellation))[0]);
    }

    public void Dispose() => _fixture.Dispose();

    private static Task<ServerInspection> InspectAsync(SqlServer server, string schema) =>
        ServerCheck.RunAsync(
            DumpFixture.Connection(server),
            new MySqlCaptureOptions { Schemas = [schema] },
            _ => null,
            Cancellation
        );

    private static void AssertNames(RunId run, IReadOnlyList<Finding> findings)
    {
        var reported = Assert.Single(findings, finding => finding.Code == "mysql.restore-unfinished");
        Assert.Equal(Severity.Warning, reported.Severity);
        Assert.Contains($"dr-restore resume {run}", reported.Hint, StringComparison.Ordinal);
        Assert.Contains("DROP TABLE", reported.Hint, StringComparison.Ordinal);
    }
}
