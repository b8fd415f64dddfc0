using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.MySql.Planning;
using Dr.Testing;
using Dr.Testing.Servers;
using MySqlConnector;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>The target server is killed or frozen during a restore, and recovers sooner or later.</summary>
[Collection(nameof(DatabaseCollection))]
[Slow]
public sealed class RestartedServerTests(SharedMariaDb mariaDb, SharedSamples samples) : IAsyncLifetime
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(1);
    private readonly DatabaseFixture _fixture = new();
    private SqlServer _target = null!;
    private RestoreSource _source = null!;
    private string _schema = "";
    private int _befallen;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        // why: the widest table is loaded first, and data that is only in memory is lost with the server, even if it was acknowledged
        const string more =
            "CREATE TABLE in_memory (v VARCHAR(500)) ENGINE=MEMORY AS SELECT seq AS v FROM seq_1_to_6000";
        (_schema, _source) = await samples.GetAsync(await mariaDb.GetAsync(), chunk: 64 << 10, more: more);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_restore_waits_for_a_restarted_server_and_loads_every_row_once(bool isMySql)
    {
        _target = isMySql
            ? await MySqlServer.StartAsync(cancellationToken: Cancellation)
            : await MariaDbServer.StartAsync(cancellationToken: Cancellation);
        var starting = Task.CompletedTask;
        InTheMiddle(async () =>
        {
            await _target.KillAsync(Cancellation);
            starting = _target.StartAgainAsync(Cancellation);
        });

        var report = await _fixture.RunAsync(_fixture.Inventory(_target), _source, Cancellation);

        await starting;
        AssertWhole(report);
        Assert.Equal(1, _befallen);
        Assert.Contains(
            _fixture.Events,
            reported => reported.Text.StartsWith("waiting for the server: ", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task A_server_that_stays_down_is_named_in_the_error_and_resume_loads_every_row_once()
    {
        _target = await MariaDbServer.StartAsync(cancellationToken: Cancellation);
        _fixture.Clock = new HastyClock();
        InTheMiddle(() => _target.KillAsync(Cancellation));

        var error = await Assert.ThrowsAnyAsync<DrException>(() =>
            _fixture.RunAsync(_fixture.Inventory(_target), _source, Cancellation)
        );

        Assert.Equal(ErrorCode.Failed, error.Code);
        Assert.Contains(_target.Address, error.Message, StringComparison.Ordinal);
        Assert.NotEmpty(error.Hint);
        await _target.StartAgainAsync(Cancellation);

        // and once more, after all rows were in
        _fixture.Clock = TimeProvider.System;
        At(MySqlSteps.Indexes, RunEventKind.Started, () => _target.KillAsync(Cancellation));
        await Assert.ThrowsAnyAsync<DrException>(() =>
            _fixture.Restore.ResumeAsync(_fixture.LastRun, _source, Cancellation)
        );
        Assert.Equal(1, _befallen);
        await _target.StartAgainAsync(Cancellation);
        await ResumeAsync();
    }

    [Fact]
    public async Task A_frozen_server_fails_the_run_and_resume_loads_every_row_once()
    {
        _target = await MariaDbServer.StartAsync(cancellationToken: Cancellation);
        _fixture.Clock = new HastyClock();
        InTheMiddle(() => _target.PauseAsync(Cancellation));

        var error = await Assert.ThrowsAnyAsync<DrException>(() =>
            _fixture.RunAsync(_fixture.Inventory(_target), _source, Cancellation)
        );

        Assert.Contains("is not responding", error.Message, StringComparison.Ordinal);
        await _target.UnpauseAsync(Cancellation);
        await ResumeAsync();
    }

    [Fact]
    public async Task A_server_that_freezes_before_the_first_row_also_fails_the_run()
    {
        _target = await MariaDbServer.StartAsync(cancellationToken: Cancellation);
        _fixture.Clock = new HastyClock();
        await using var keeper = await _target.OpenAsync(cancellationToken: Cancellation);
        await new MySqlCommand("FLUSH TABLES WITH READ LOCK", keeper).ExecuteNonQueryAsync(Cancellation);

        var running = _fixture.RunAsync(_fixture.Inventory(_target), _source, Cancellation);
        await DumpFixture.AwaitSessionAsync(_target, "info LIKE 'CREATE DATABASE %'");
        await _target.PauseAsync(Cancellation);
        var error = await Assert.ThrowsAnyAsync<DrException>(() => running.WaitAsync(s_timeout, Cancellation));

        Assert.Contains("is not responding", error.Message, StringComparison.Ordinal);
        await _target.UnpauseAsync(Cancellation);
    }

    [Fact]
    public async Task Rows_missing_from_the_indexes_of_a_killed_server_are_not_duplicated()
    {
        _target = await MariaDbServer.StartAsync(cancellationToken: Cancellation);
        await _fixture.StopAsync(
            MySqlSteps.Load,
            RunEventKind.Started,
            stop => _fixture.RunAsync(_fixture.Inventory(_target), _source, stop),
            Cancellation
        );

        await KillBeforeIndexesAreWrittenAsync();
        await _target.StartAgainAsync(Cancellation);
        var there = await CountAsync("plain_old WHERE v <> ''");
        var indexed = await CountAsync("plain_old FORCE INDEX (PRIMARY) WHERE id > 0");

        Assert.NotEqual(indexed, there);
        await ResumeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _target.DisposeAsync();
        _fixture.Dispose();
    }

    private void InTheMiddle(Func<Task> befall) => At(MySqlSteps.Load, RunEventKind.Progressed, befall);

    private void At(string step, RunEventKind kind, Func<Task> befall)
    {
        _befallen = 0;
        _fixture.OnEvent = reported =>
        {
            if (reported.Step == step && reported.Kind == kind && Interlocked.Exchange(ref _befallen, 1) == 0)
            {
                befall().GetAwaiter().GetResult();
            }
        };
    }

    private Task<string?> CountAsync(string rows) =>
        _target.ScalarAsync($"SELECT COUNT(*) FROM {rows}", _schema, Cancellation);

    // A server flushes the indexes of such a table only when no other writer is waiting. One insert ends while a second one waits, and the
    // server dies before the second one ends.
    private async Task KillBeforeIndexesAreWrittenAsync()
    {
        // why: a server reads no rows from a table that it considers empty
        await _target.ExecuteAsync("INSERT INTO plain_old VALUES (100001, 'x'), (100002, 'x')", _schema, Cancellation);
        await using var keeper = await _target.OpenAsync(cancellationToken: Cancellation);
        await new MySqlCommand("DO GET_LOCK('first', 0), GET_LOCK('second', 0)", keeper).ExecuteNonQueryAsync(
            Cancellation
        );
        var first = _target.ExecuteAsync(
            "INSERT INTO plain_old SELECT seq, IF(seq = 625, GET_LOCK('first', 600), 'x') FROM seq_1_to_625",
            _schema,
            Cancellation
        );
        await DumpFixture.AwaitSessionAsync(_target, "state = 'User lock'");
        var second = _target.ExecuteAsync(
            "INSERT INTO plain_old VALUES (100000, GET_LOCK('second', 600))",
            _schema,
            Cancellation
        );
        await DumpFixture.AwaitSessionAsync(_target, "state = 'Waiting for table level lock'");
        await new MySqlCommand("DO RELEASE_LOCK('first')", keeper).ExecuteNonQueryAsync(Cancellation);
        await first;
        await _target.KillAsync(Cancellation);
        await Assert.ThrowsAnyAsync<Exception>(() => second);
    }

    private async Task ResumeAsync()
    {
        _fixture.Clock = TimeProvider.System;
        AssertWhole(await _fixture.Restore.ResumeAsync(_fixture.LastRun, _source, Cancellation));
    }

    private static void AssertWhole(RestoreReport report)
    {
        Assert.DoesNotContain(report.Findings, finding => finding.Severity == Severity.Critical);
        Assert.Equal((report.MySql!.Tables, 5), (report.MySql!.Equal, report.MySql!.Tables));
    }
}
