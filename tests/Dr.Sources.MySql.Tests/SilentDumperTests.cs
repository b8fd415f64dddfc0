using Dr.Errors;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Schemas;
using Dr.Testing;
using Dr.Testing.Servers;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Sources.MySql.Tests;

/// <summary>A machine that dies during a dump closes no connection. The server releases its locks, and blocked clients continue.</summary>
[Collection(nameof(DumpCollection))]
[Slow]
public sealed class SilentDumperTests(SharedMariaDb mariaDb, SharedMySql mySql) : IDisposable
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(23);
    private readonly DumpFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false, "backup-stage")]
    [InlineData(true, "read-lock")]
    [InlineData(true, "table-locks")]
    public async Task A_writer_continues_when_the_lock_holder_stops_responding(bool onMySql, string strategy)
    {
        SqlServer server = onMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();
        var schema = await TableAsync(server, "InnoDB");
        await using var proxy = FaultProxy.Before(server.Address, SqlServer.Port);
        await using var control = await DumpFixture.OpenAsync(server);
        await using var reader = await Dialer(server, proxy).OpenAsync(Cancellation);
        var survey = await ServerSurvey.ReadAsync(control, Cancellation);
        var locking = LockStrategy.For(survey, [schema], [$"`{schema}`.t"]).Single(way => way.Name == strategy);
        var options = Options(schema);
        // why: until the first reader starts, the lock is held and its session is idle
        var silence = proxy.Add(ProxyFault.StallAfter(0, ProxyDirection.ToServer));
        var still = new SnapshotParticipants(control, [reader], null, [], null, []);
        var taking = new SnapshotSynchronizer(still, locking, options, survey, TimeProvider.System).TakeAsync(
            Cancellation
        );
        await Waiting.UntilAsync(
            "the lock is held",
            Waiting.WaitTimeout,
            _ => Task.FromResult(silence.Exercised > 0),
            Cancellation
        );

        var writing = server.ExecuteAsync("INSERT INTO t VALUES (2)", schema, Cancellation);
        await UntilAsync("the writer waits", () => IsWaitingAsync(server, schema));
        await writing.WaitAsync(s_timeout, Cancellation);
        proxy.Clear();

        var failure = await Assert.ThrowsAsync<DatabaseException>(() => taking);
        Assert.True(failure.IsLost, failure.Message);
    }

    [Fact]
    public async Task A_writer_to_a_non_transactional_table_continues_and_the_dump_fails()
    {
        var server = await mariaDb.GetAsync();
        var schema = await TableAsync(server, "MyISAM");
        await using var proxy = FaultProxy.Before(server.Address, SqlServer.Port);
        var source = new MySqlSource(Behind(server, proxy), Options(schema), _ => null, _fixture, TimeProvider.System);
        await using var capture = await source.BeginAsync(Cancellation);
        proxy.Add(ProxyFault.StallAfter(0, ProxyDirection.ToServer, int.MaxValue));
        proxy.Add(ProxyFault.StallAfter(0, ProxyDirection.FromServer, int.MaxValue));

        var writing = server.ExecuteAsync("INSERT INTO t VALUES (2)", schema, Cancellation);
        await UntilAsync("the writer waits", () => IsWaitingAsync(server, schema));
        await writing.WaitAsync(s_timeout, Cancellation);
        proxy.Clear();

        await Assert.ThrowsAnyAsync<DrException>(() => capture.EndAsync(Cancellation));
    }

    // Such a server would show the table as empty, so truncation is blocked while the dump reads.
    [Fact]
    public async Task A_truncate_on_an_old_server_continues_and_the_dump_fails()
    {
        var server = await mariaDb.GetAsync();
        var schema = await TableAsync(server, "InnoDB");
        var options = Options(schema) with { ReaderSilenceLimit = s_limit };
        // why: its clock is frozen, so it sends nothing, like a dead process
        await using var snapshot = await OfOldServerAsync(server, options, new FakeTimeProvider());

        await server.ExecuteAsync("TRUNCATE TABLE t", schema, Cancellation).WaitAsync(s_timeout, Cancellation);

        var error = await Assert.ThrowsAsync<DatabaseException>(() => snapshot.EndAsync(Cancellation));
        Assert.True(error.IsLost, error.Message);
    }

    [Fact]
    public async Task A_waiting_truncate_on_an_old_server_blocks_no_reader()
    {
        var server = await mariaDb.GetAsync();
        var schema = await TableAsync(server, "InnoDB");
        await server.ExecuteAsync("CREATE VIEW seen AS SELECT * FROM t", schema, Cancellation);
        await using var session = await DumpFixture.OpenAsync(server);
        var survey = await ServerSurvey.ReadAsync(session, Cancellation);
        var model = await new SchemaReader(session).ReadAsync(schema, Cancellation);
        var options = new MySqlCaptureOptions { Schemas = [schema] };
        Task emptying;
        await using (var snapshot = await OfOldServerAsync(server, options, TimeProvider.System))
        {
            emptying = server.ExecuteAsync("TRUNCATE TABLE t", schema, Cancellation);
            await UntilAsync("it waits", () => IsWaitingAsync(server, schema));

            // why one more turn than there are readers: a returned reader releases its locks, and the table must stay locked
            for (var turn = 0; turn <= snapshot.Connections; turn++)
            {
                var rows = await snapshot.ReadAsync(
                    isCovered: true,
                    reader => reader.ValueAsync($"SELECT COUNT(*) FROM {schema}.t", "read it", Cancellation),
                    Cancellation
                );
                Assert.Equal("1", rows);
            }

            var view = new CaptureView(
                DumpFixture.Connection(server),
                survey,
                [model],
                snapshot,
                DateTimeOffset.UnixEpoch
            );
            await view.RefuseChangesAsync(Cancellation).WaitAsync(s_timeout, Cancellation);
        }

        await emptying;
    }

    [Fact]
    public async Task A_machine_that_was_frozen_detects_at_the_end_that_its_locks_were_lost()
    {
        var server = await mariaDb.GetAsync();
        var schema = await TableAsync(server, "MyISAM");
        // why: its clock is frozen too, so it sent nothing and detected nothing in the meantime
        var clock = new FakeTimeProvider();
        var source = new MySqlSource(DumpFixture.Connection(server), Options(schema), _ => null, _fixture, clock);
        await using var capture = await source.BeginAsync(Cancellation);

        await server.ExecuteAsync("INSERT INTO t VALUES (2)", schema, Cancellation).WaitAsync(s_timeout, Cancellation);

        var error = await Assert.ThrowsAsync<DatabaseException>(() => capture.EndAsync(Cancellation));
        Assert.True(error.IsLost, error.Message);
    }

    [Fact]
    public async Task The_connection_needed_at_the_end_sends_keepalives_even_without_locks()
    {
        var server = await mariaDb.GetAsync();
        var schema = await TableAsync(server, "InnoDB");
        await using var proxy = FaultProxy.Before(server.Address, SqlServer.Port);
        var clock = new FakeTimeProvider();
        var source = new MySqlSource(Behind(server, proxy), Options(schema), _ => null, _fixture, clock);
        await using var capture = await source.BeginAsync(Cancellation);
        var spoken = proxy.Add(ProxyFault.StallAfter(0, ProxyDirection.ToServer));

        clock.Advance(s_limit);

        await UntilAsync("it says something", () => Task.FromResult(spoken.Exercised > 0));
        proxy.Clear();
    }

    [Fact]
    public async Task A_slow_dump_keeps_its_locks()
    {
        var server = await mariaDb.GetAsync();
        var schema = await TableAsync(server, "MyISAM");
        var writing = Task.CompletedTask;
        _fixture.Health = async () =>
        {
            writing = server.ExecuteAsync("INSERT INTO t VALUES (2)", schema, Cancellation);
            await server.ScalarAsync($"SELECT SLEEP({3 * s_limit.TotalSeconds})", null, Cancellation);
        };

        var dump = await _fixture.DumpAsync(server, Options(schema));

        await writing;
        Assert.Equal(1, dump.Facts.Rows);
    }

    // While the rows of a table are not consumed, no keepalive can be sent on the connection that reads and locks it.
    [Fact]
    public async Task A_slow_store_does_not_cause_the_loss_of_a_read_lock()
    {
        var server = await mySql.GetAsync();
        var schema = await TableAsync(server, "MyISAM");
        var pause = $"SELECT SLEEP({1.5 * s_limit.TotalSeconds})";
        _fixture.Storing = () => server.ScalarAsync(pause, null, Cancellation).GetAwaiter().GetResult();

        var dump = await _fixture.DumpAsync(server, Options(schema));

        Assert.Equal(1, dump.Facts.Rows);
    }

    public void Dispose() => _fixture.Dispose();

    private static MySqlCaptureOptions Options(string schema) => new() { Schemas = [schema], SilenceLimit = s_limit };

    private static MySqlConnectionOptions Behind(SqlServer server, FaultProxy proxy) =>
        DumpFixture.Connection(server) with
        {
            Host = "127.0.0.1",
            Port = proxy.Port,
        };

    private static MySqlDialer Dialer(SqlServer server, FaultProxy proxy) => new(Behind(server, proxy), _ => null);

    private static MySqlDialer Dialer(SqlServer server) => new(DumpFixture.Connection(server), _ => null);

    private static async Task<Snapshot> OfOldServerAsync(
        SqlServer server,
        MySqlCaptureOptions options,
        TimeProvider clock
    )
    {
        var control = await DumpFixture.OpenAsync(server);
        var model = await new SchemaReader(control).ReadAsync(options.Schemas[0], Cancellation);
        var survey = await ServerSurvey.ReadAsync(control, Cancellation);
        var old = survey with
        {
            Flavour = ServerFlavour.Parse("10.2.44-MariaDB", ""),
            Grants = Grants.Parse(["GRANT LOCK TABLES, BINLOG ADMIN ON *.* TO `dr`@`%`"]),
        };
        return await new SnapshotTaker(Dialer(server), options, old, clock).TakeAsync(control, [model], Cancellation);
    }

    private static async Task<string> TableAsync(SqlServer server, string engine)
    {
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync(
            $"CREATE TABLE t (id INT PRIMARY KEY) ENGINE={engine}; INSERT INTO t VALUES (1)",
            schema,
            Cancellation
        );
        return schema;
    }

    private static Task UntilAsync(string what, Func<Task<bool>> condition) =>
        Waiting.UntilAsync(what, s_timeout, _ => condition(), Cancellation);

    private static async Task<bool> IsWaitingAsync(SqlServer server, string schema) =>
        await server.ScalarAsync(
            $"SELECT COUNT(*) FROM {server.Sessions} WHERE db = '{schema}' AND state LIKE 'Waiting for%'",
            null,
            Cancellation
        ) != "0";
}
