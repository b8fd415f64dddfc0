using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.MySql.Planning;
using Dr.Testing.Servers;
using MySqlConnector;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>The load builds the indexes of the table <c>big</c> while other tables are still loading.</summary>
[Collection(nameof(DatabaseCollection))]
public sealed class EarlyIndexTests(SharedMariaDb mariaDb, SharedSamples samples) : IAsyncLifetime
{
    /// <summary>A capture defers the indexes of a table only if the server's statistics show that it is large.</summary>
    public const string Analyze = "ANALYZE TABLE big";

    public const string CountIndexes =
        "SELECT COUNT(*) FROM information_schema.STATISTICS WHERE TABLE_SCHEMA = DATABASE() AND INDEX_NAME = 'by_text'";

    private const string BlockOtherTable = "LOCK TABLES parent WRITE";
    private const string BlockIndexBuild = "START TRANSACTION; SELECT 1 FROM big";
    private readonly DatabaseFixture _fixture = new();
    private readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
    private SqlServer _server = null!;
    private MySqlConnection _blocker = null!;
    private RestoreSource _source = null!;
    private string _schema = "";
    private string _target = "";
    private volatile bool _isLoading;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private Inventory Inventory => _fixture.Inventory(_server, $"schemas: {{{_schema}: {_target}}}");

    private string IndexBuild => $"db = '{_target}' AND info LIKE 'ALTER TABLE `big`%ADD KEY%'";

    public async ValueTask InitializeAsync()
    {
        _server = await mariaDb.GetAsync();
        (_schema, _source) = await samples.GetAsync(_server, more: Analyze);
        _target = _server.UnusedSchema();
        _blocker = await _server.OpenAsync(cancellationToken: Cancellation);
    }

    [Fact]
    public async Task A_loaded_table_is_indexed_while_another_table_is_loading()
    {
        var running = RunBlockedAsync(BlockOtherTable);
        await AwaitRecordedIndexAsync();

        Assert.Equal("1", await _server.ScalarAsync(CountIndexes, _target, Cancellation));
        Assert.Equal("20000", await _server.ScalarAsync("SELECT COUNT(*) FROM big", _target, Cancellation));
        await _blocker.CloseAsync();
        await AssertWholeAsync(await running);
    }

    [Fact]
    public async Task A_row_that_changes_after_its_table_is_indexed_is_reported_as_damage()
    {
        var running = RunBlockedAsync(BlockOtherTable);
        await AwaitRecordedIndexAsync();

        await _server.ExecuteAsync("UPDATE big SET text_ = 'y' WHERE id = 20000", _target, Cancellation);
        await _blocker.CloseAsync();

        var finding = Assert.Single((await running).Findings, finding => finding.IsDamage);
        Assert.Equal(("mysql.rows-differ", $"{_target}.big"), (finding.Code, finding.Subject));
    }

    [Fact]
    public async Task A_run_stopped_before_it_recorded_a_built_index_is_resumed()
    {
        var running = RunBlockedAsync(BlockOtherTable);
        await AwaitRecordedIndexAsync();
        await StopAsync(running);

        await _server.ExecuteAsync(
            $"DELETE FROM {MySqlSteps.JournalTable} WHERE what LIKE '%#%'",
            _target,
            Cancellation
        );

        await AssertWholeAsync(await _fixture.Restore.ResumeAsync(_fixture.LastRun, _source, Cancellation));
    }

    [Fact]
    public async Task A_run_stopped_during_an_index_build_is_resumed()
    {
        var running = RunBlockedAsync(BlockIndexBuild);
        await DumpFixture.AwaitSessionAsync(_server, IndexBuild);

        await StopAsync(running);

        Assert.DoesNotContain(_fixture.Events, IsEndOfLoad);
        await AssertWholeAsync(await _fixture.Restore.ResumeAsync(_fixture.LastRun, _source, Cancellation));
    }

    [Fact]
    public async Task An_index_build_whose_connection_is_killed_is_repeated_by_the_load()
    {
        var running = RunBlockedAsync(BlockIndexBuild);
        await DumpFixture.AwaitSessionAsync(_server, IndexBuild);
        string? indexes = null;
        _fixture.OnEvent = happened =>
        {
            if (IsEndOfLoad(happened))
            {
                indexes = _server.ScalarAsync(CountIndexes, _target, Cancellation).GetAwaiter().GetResult();
            }
        };

        var id = await _server.ScalarAsync($"SELECT id FROM {_server.Sessions} WHERE {IndexBuild}", null, Cancellation);
        await _server.ExecuteAsync($"KILL {id}", null, Cancellation);
        await _blocker.CloseAsync();

        await AssertWholeAsync(await running);
        Assert.Equal("1", indexes);
    }

    [Fact]
    public async Task An_index_that_the_server_rejects_fails_the_run_only_after_all_rows_are_loaded()
    {
        var source = await _fixture.RewriteAsync(_source, "`by_text` (`text_`)", "`by_text` (`absent`)", Cancellation);

        var error = await Assert.ThrowsAnyAsync<DrException>(() => _fixture.RunAsync(Inventory, source, Cancellation));

        Assert.Contains("absent", error.Message, StringComparison.Ordinal);
        Assert.Contains(_fixture.Events, IsEndOfLoad);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _blocker.DisposeAsync();
        _stop.Dispose();
        _fixture.Dispose();
    }

    private static bool IsEndOfLoad(RunEvent happened) =>
        happened is { Step: MySqlSteps.Load, Kind: RunEventKind.Ended };

    /// <summary>Starts a run, and takes a lock on another connection just before the load.</summary>
    private Task<RestoreReport> RunBlockedAsync(string locking)
    {
        _fixture.OnEvent = happened =>
        {
            if (happened is { Step: MySqlSteps.Load, Kind: RunEventKind.Started })
            {
                new MySqlCommand($"USE {_target}; {locking}", _blocker).ExecuteNonQuery();
                _isLoading = true;
            }
        };
        return _fixture.RunAsync(Inventory, _source, _stop.Token);
    }

    private async Task StopAsync(Task<RestoreReport> running)
    {
        await _stop.CancelAsync();
        Assert.Equal(ErrorCode.Cancelled, (await Assert.ThrowsAsync<DrException>(() => running)).Code);
        _fixture.OnEvent = _ => { };
        await _blocker.CloseAsync();
    }

    // The journal names a statement by its script and line.
    private Task AwaitRecordedIndexAsync() =>
        Waiting.UntilAsync(
            "an index in the journal",
            Waiting.WaitTimeout,
            async stop =>
                _isLoading
                && await _server.ScalarAsync(
                    $"SELECT COUNT(*) FROM {MySqlSteps.JournalTable} WHERE what LIKE '%#%'",
                    _target,
                    stop
                ) != "0",
            Cancellation
        );

    private async Task AssertWholeAsync(RestoreReport report)
    {
        Assert.False(report.Degraded, string.Join("\n", report.Findings));
        Assert.Equal((report.MySql!.Tables, 0L), (report.MySql!.Equal, report.MySql!.Orphans));
        await Samples.AssertEqualAsync(_server, _schema, _target, Cancellation);
    }
}
