using System.Text;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Rows;
using Dr.Testing;
using Dr.Testing.Servers;
using MySqlConnector;

namespace Dr.Sources.MySql.Tests;

/// <summary>Rows read directly from the connection, bypassing the library's column handling.</summary>
public sealed class RowWireTests(SharedMariaDb mariaDb, SharedMySql mySql)
{
    // the maximum payload of one protocol packet
    private const int Packet = 0xFFFFFF;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    // One byte below the packet size, exactly that size (an empty packet must follow), more, and more than two packets.
    [Theory]
    [InlineData(false, Packet - 1)]
    [InlineData(false, Packet)]
    [InlineData(false, Packet + 1)]
    [InlineData(false, (2 * Packet) + 5)]
    [InlineData(true, Packet, Traits = [Tier.Name, Tier.Slow])]
    [InlineData(true, Packet + 1, Traits = [Tier.Name, Tier.Slow])]
    public async Task A_row_larger_than_a_packet_is_read_whole_between_its_neighbours(bool isMySql, int size)
    {
        await using var session = await DumpFixture.OpenAsync(await ServerAsync(isMySql));
        // a value has a length prefix of four bytes, or nine from 16 MiB up
        var length = size - (size <= Packet ? 4 : 9);

        var rows = Read(session, $"SELECT 'before' UNION ALL SELECT REPEAT('x', {length}) UNION ALL SELECT 'after'");

        Assert.Equal(["before", "after"], [Encoding.ASCII.GetString(rows[0]), Encoding.ASCII.GetString(rows[2])]);
        Assert.Equal((3, length, 0), (rows.Count, rows[1].Length, rows[1].Count(value => value != 'x')));
        Assert.Equal("1", await session.ValueAsync("SELECT 1", "go on", Cancellation));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Name, Tier.Slow])]
    public async Task A_server_error_is_reported_with_its_number_and_the_session_stays_usable(bool isMySql)
    {
        await using var session = await DumpFixture.OpenAsync(await ServerAsync(isMySql));

        var atOnce = Assert.Throws<MySqlException>(() => Read(session, "SELECT nothing"));
        // why: this query fails after some rows have been sent
        var later = Assert.Throws<MySqlException>(() =>
            Read(session, "SELECT 1 UNION ALL SELECT (SELECT 1 UNION SELECT 2)")
        );

        Assert.Equal((MySqlErrorCode)1054, atOnce.ErrorCode);
        Assert.Equal((MySqlErrorCode)1242, later.ErrorCode);
        Assert.Equal("1", await session.ValueAsync("SELECT 1", "go on", Cancellation));
    }

    [Fact]
    public async Task A_statement_that_returns_no_result_set_is_rejected()
    {
        await using var session = await DumpFixture.OpenAsync(await mariaDb.GetAsync());

        Assert.Throws<IOException>(() => Read(session, "SET @a = 1"));
    }

    [Fact]
    public async Task A_server_that_stalls_between_two_rows_times_out()
    {
        var server = await mariaDb.GetAsync();
        await using var proxy = FaultProxy.Before(server.Address, SqlServer.Port);
        var connection = DumpFixture.Connection(server) with
        {
            Host = "127.0.0.1",
            Port = proxy.Port,
            StallTimeout = TimeSpan.FromSeconds(5),
        };
        await using var session = await new MySqlDialer(connection, _ => null).OpenAsync(Cancellation);
        var query = await LongAsync(server, session);
        proxy.Add(ProxyFault.StallAfter(1 << 20, ProxyDirection.FromServer));

        var error = Assert.Throws<DatabaseException>(() =>
        {
            using var rows = new RowStream(session, query, Cancellation);
            var row = new RowBuffer();
            while (rows.Read(row)) { }
        });

        proxy.AssertAllExercised();
        Assert.Equal((MySqlErrorCode.CommandTimeoutExpired, true), (error.Number, error.IsLost));
        Assert.Contains("stallTimeout", error.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_accepts_a_connection_and_never_responds_times_out()
    {
        var server = await mariaDb.GetAsync();
        await using var proxy = FaultProxy.Before(server.Address, SqlServer.Port);
        proxy.Add(ProxyFault.StallAfter(0, ProxyDirection.FromServer));
        var connection = DumpFixture.Connection(server) with
        {
            Host = "127.0.0.1",
            Port = proxy.Port,
            ConnectTimeout = TimeSpan.FromSeconds(5),
        };

        var error = await Assert.ThrowsAsync<DatabaseException>(() =>
            new MySqlDialer(connection, _ => null).OpenAsync(Cancellation).WaitAsync(Waiting.WaitTimeout, Cancellation)
        );

        proxy.AssertAllExercised();
        Assert.True(error.IsLost, error.Message);
        Assert.Contains(proxy.Address, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cancelled_reader_stops_at_once_and_ends_its_statement_on_the_server()
    {
        var server = await mariaDb.GetAsync();
        await using var session = await DumpFixture.OpenAsync(server);
        using var cancelled = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var query = await LongAsync(server, session);
        var threads = $"SELECT COUNT(*) FROM information_schema.processlist WHERE id = {session.Id}";

        Assert.ThrowsAny<OperationCanceledException>(() =>
        {
            using var rows = new RowStream(session, query, cancelled.Token);
            var row = new RowBuffer();
            Assert.True(rows.Read(row));
            cancelled.Cancel();
            while (rows.Read(row)) { }
        });

        await Waiting.UntilAsync(
            "the statement has ended",
            TimeSpan.FromSeconds(30),
            async token => await server.ScalarAsync(threads, null, token) == "0",
            Cancellation
        );
    }

    // why: larger than any buffer between server and client
    private static async Task<RowQuery> LongAsync(SqlServer server, MySqlSession session)
    {
        var schema = await server.CreateSchemaAsync("", Cancellation);
        const string view = "CREATE VIEW endless AS SELECT REPEAT('x', 1000) AS v FROM seq_1_to_1000000";
        await server.ExecuteAsync(view, schema, Cancellation);
        return new RowQuery(schema, "endless", [ColumnRule.Of("v", "text", "text", session.Flavour)]);
    }

    private static List<byte[]> Read(MySqlSession session, string question)
    {
        var rows = new List<byte[]>();
        using var wire = session.OpenWire();
        wire.Ask(question);
        while (wire.TryRead(out var row))
        {
            Assert.True(WireRow.TryTake(ref row, out var value));
            Assert.True(row.IsEmpty);
            rows.Add(value.ToArray());
        }

        return rows;
    }

    private async Task<SqlServer> ServerAsync(bool isMySql) =>
        isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();
}
