using System.Globalization;
using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.MySql.Planning;
using Dr.Testing;
using Dr.Testing.Servers;
using MySqlConnector;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>A restore that is stopped, disconnected or concurrent with another one duplicates nothing and loses nothing.</summary>
[Collection(nameof(DatabaseCollection))]
[Slow]
public sealed class InterruptedLoadTests(SharedMariaDb mariaDb, SharedSamples samples) : IAsyncLifetime
{
    private readonly DatabaseFixture _fixture = new();
    private SqlServer _server = null!;
    private SqlAccount _account = null!;
    private string _schema = "";
    private string _target = "";
    private RestoreSource _source = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private Inventory Inventory =>
        _fixture.Inventory(_server, $"schemas: {{{_schema}: {_target}}}\nconnections: 2", _account);

    public async ValueTask InitializeAsync()
    {
        _server = await mariaDb.GetAsync();
        (_schema, _source) = await samples.GetAsync(_server, chunk: 64 << 10);
        _target = _server.UnusedSchema();
        _account = await _server.CreateUserAsync($"restorer_{_target}", ["ALL PRIVILEGES ON *.*"], Cancellation);
    }

    [Fact]
    public async Task A_run_stopped_in_each_of_its_steps_is_resumed_to_completion()
    {
        await _fixture.StopInEachStepAsync(Inventory, _source, Cancellation);

        await AssertWholeAsync(await _fixture.Restore.ResumeAsync(_fixture.LastRun, _source, Cancellation));
    }

    [Fact]
    public async Task Connections_killed_during_a_load_cause_no_data_loss()
    {
        var killed = 0;
        _fixture.OnEvent = happened =>
        {
            if (
                happened is { Step: MySqlSteps.Load, Kind: RunEventKind.Progressed }
                && Interlocked.Exchange(ref killed, 1) == 0
            )
            {
                killed = _server.KillConnectionsAsync(_account.User, Cancellation).GetAwaiter().GetResult();
            }
        };

        var report = await _fixture.RunAsync(Inventory, _source, Cancellation);

        Assert.True(killed > 0);
        await AssertWholeAsync(report);
    }

    [Fact]
    public async Task A_half_loaded_non_transactional_table_ends_up_with_every_row_once()
    {
        const string large =
            "CREATE TABLE plain_large (id INT PRIMARY KEY, v VARCHAR(1000)) ENGINE=MyISAM AS SELECT seq AS id, REPEAT('x', 900) AS v FROM seq_1_to_20000";
        (_schema, _source) = await samples.GetAsync(_server, chunk: 64 << 20, more: large);
        var half = 0;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        _fixture.OnEvent = happened =>
        {
            if (half == 0 && happened is { Step: MySqlSteps.Load, Kind: RunEventKind.Progressed })
            {
                var rows = _server.ScalarAsync("SELECT COUNT(*) FROM plain_large", _target, Cancellation);
                half = int.Parse(rows.GetAwaiter().GetResult()!, CultureInfo.InvariantCulture) % 20_000;
                if (half > 0)
                {
                    stop.Cancel();
                }
            }
        };

        await Assert.ThrowsAsync<DrException>(() => _fixture.RunAsync(Inventory, _source, stop.Token));
        Assert.InRange(half, 1, 19_999);
        var report = await _fixture.Restore.ResumeAsync(_fixture.LastRun, _source, Cancellation);

        await AssertWholeAsync(report);
        Assert.Equal("20000", await _server.ScalarAsync("SELECT COUNT(*) FROM plain_large", _target, Cancellation));
    }

    // The state after a machine loses power during a load.
    [Fact]
    public async Task A_load_waits_for_uncommitted_rows_of_another_connection()
    {
        var options = new SqlServerOptions
        {
            Variables = new Dictionary<string, string> { ["innodb_lock_wait_timeout"] = "1" },
        };
        await using var target = await MariaDbServer.StartAsync(options, Cancellation);
        await using var dead = new MySqlConnection(target.ConnectionString(_schema));
        var given = 0;
        _fixture.OnEvent = happened =>
        {
            if (happened is { Step: MySqlSteps.Load, Kind: RunEventKind.Started })
            {
                dead.Open();
                const string rows = "START TRANSACTION; INSERT INTO big (id) SELECT seq FROM seq_1_to_20000";
                new MySqlCommand(rows, dead).ExecuteNonQuery();
            }
            else if (
                happened.Text.StartsWith("waiting for another connection's transaction: ", StringComparison.Ordinal)
                && Interlocked.Exchange(ref given, 1) == 0
            )
            {
                dead.Close();
            }
        };

        var report = await _fixture.RunAsync(_fixture.Inventory(target), _source, Cancellation);

        Assert.Equal(1, given);
        Assert.Equal((report.MySql!.Tables, 0L), (report.MySql!.Equal, report.MySql!.Orphans));
        Assert.Equal("20000", await target.ScalarAsync("SELECT COUNT(*) FROM big", _schema, Cancellation));
    }

    // A server finishes building an index even if the client that requested it has died.
    [Fact]
    public async Task Index_creation_waits_for_a_table_that_another_connection_has_locked()
    {
        // why: by default a session waits a minute before it reports a lock timeout
        var source = await _fixture.RewriteAsync(
            _source,
            "unique_checks = 0",
            "unique_checks = 0, lock_wait_timeout = 1",
            Cancellation
        );
        await using var dead = await _server.OpenAsync(cancellationToken: Cancellation);
        var given = 0;
        _fixture.OnEvent = happened =>
        {
            if (happened is { Step: MySqlSteps.Indexes, Kind: RunEventKind.Started })
            {
                new MySqlCommand($"LOCK TABLES {_target}.big WRITE", dead).ExecuteNonQuery();
            }
            else if (
                happened.Text.StartsWith("waiting for another connection's transaction: ", StringComparison.Ordinal)
                && Interlocked.Exchange(ref given, 1) == 0
            )
            {
                dead.Close();
            }
        };

        var report = await _fixture.RunAsync(Inventory, source, Cancellation);

        Assert.Equal(1, given);
        await AssertWholeAsync(report);
    }

    [Fact]
    public async Task A_second_run_is_refused_on_a_schema_that_the_first_has_claimed()
    {
        var plan = await _fixture.Restore.PlanAsync(Inventory, _source, [], Cancellation);
        var first = await StoppedAsync();

        // why: planned before the first run started, as a concurrent user would do
        var second = await Assert.ThrowsAnyAsync<DrException>(() =>
            _fixture.Restore.RunAsync(plan, _source, Cancellation)
        );
        Assert.Contains(_target, second.Message, StringComparison.Ordinal);
        var typedAgain = await Assert.ThrowsAsync<LeaseHeldException>(() =>
            _fixture.Restore.PlanAsync(Inventory, _source, [], Cancellation)
        );
        Assert.Contains($"dr-restore resume {first}", typedAgain.Hint, StringComparison.Ordinal);

        await AssertWholeAsync(await _fixture.Restore.ResumeAsync(first, _source, Cancellation));
    }

    [Fact]
    public async Task A_run_stops_writing_to_a_schema_that_was_dropped_or_that_another_run_has_recreated()
    {
        var first = await StoppedAsync();
        await _server.ExecuteAsync($"DROP DATABASE {_target}; CREATE DATABASE {_target}", null, Cancellation);

        var dropped = await Assert.ThrowsAsync<DrException>(() =>
            _fixture.Restore.ResumeAsync(first, _source, Cancellation)
        );
        await _server.ExecuteAsync($"DROP DATABASE {_target}", null, Cancellation);
        var second = await StoppedAsync();
        var taken = await Assert.ThrowsAnyAsync<DrException>(() =>
            _fixture.Restore.ResumeAsync(first, _source, Cancellation)
        );

        Assert.Contains("another client dropped", dropped.Message, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.LeaseHeld, taken.Code);
        Assert.Contains($"{second}", taken.Message, StringComparison.Ordinal);
        await AssertWholeAsync(await _fixture.Restore.ResumeAsync(second, _source, Cancellation));
    }

    public ValueTask DisposeAsync()
    {
        _fixture.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>A run that ended before its first row.</summary>
    private async Task<RunId> StoppedAsync()
    {
        await _fixture.StopAsync(
            MySqlSteps.Load,
            RunEventKind.Started,
            stop => _fixture.RunAsync(Inventory, _source, stop),
            Cancellation
        );
        return _fixture.LastRun;
    }

    private async Task AssertWholeAsync(RestoreReport report)
    {
        Assert.False(report.Degraded, string.Join("\n", report.Findings));
        Assert.Equal((report.MySql!.Tables, 0L), (report.MySql!.Equal, report.MySql!.Orphans));
        await Samples.AssertEqualAsync(_server, _schema, _target, Cancellation);
    }
}
