using System.Text;
using Dr.Sources.MySql.Client;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;
using MySqlConnector;

namespace Dr.Sources.MySql.Tests;

/// <summary>Statements sent to the server as bytes, bypassing the library's text handling.</summary>
public sealed class StatementWireTests(SharedMariaDb mariaDb, SharedMySql mySql)
{
    private const string Attempted = "add rows";

    // the maximum payload of one protocol packet
    private const int Packet = 0xFFFFFF;
    private static readonly string s_head = "INSERT INTO t (v) VALUES ('";
    private static readonly string s_tail = "')";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Name, Tier.Slow])]
    public async Task A_statement_arrives_unchanged_and_returns_its_affected_row_count(bool isMySql)
    {
        await using var session = await SessionAsync(await ServerAsync(isMySql));
        await session.ExecuteAsync("SET NAMES binary", Attempted, Cancellation);

        var changed = await session.InsertAsync(
            Bytes(@"INSERT INTO t (v) VALUES (''),('?'),('@a'),('ü\\\'\n\0')"),
            Attempted,
            Cancellation
        );

        Assert.Equal(4, changed);
        var stored = await session.RowsAsync("SELECT HEX(v) AS v FROM t ORDER BY id", Attempted, Cancellation);
        Assert.Equal(["", "3F", "4061", "C3BC5C270A00"], stored.Select(row => row.Text("v")));
    }

    // One byte below the packet size, exactly that size (an empty packet must follow), more, and more than two packets.
    [Theory]
    [InlineData(false, Packet - 1)]
    [InlineData(false, Packet)]
    [InlineData(false, Packet + 1)]
    [InlineData(false, (2 * Packet) + 5)]
    [InlineData(true, Packet, Traits = [Tier.Name, Tier.Slow])]
    [InlineData(true, Packet + 1, Traits = [Tier.Name, Tier.Slow])]
    public async Task A_statement_larger_than_a_packet_arrives_whole(bool isMySql, int size)
    {
        await using var session = await SessionAsync(await ServerAsync(isMySql));
        // the command byte counts, plus two bytes if the server supports query attributes
        var length = size - (isMySql ? 3 : 1) - s_head.Length - s_tail.Length;

        await session.InsertAsync(Bytes($"{s_head}{new string('x', length)}{s_tail}"), Attempted, Cancellation);

        var isWhole = await session.ValueAsync(
            $"SELECT LENGTH(v) = {length} AND SHA2(v, 256) = SHA2(REPEAT('x', {length}), 256) FROM t",
            Attempted,
            Cancellation
        );
        Assert.Equal("1", isWhole);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_server_error_is_reported_with_its_number_and_the_session_stays_usable(bool hasFastPath)
    {
        await using var session = await SessionAsync(await mariaDb.GetAsync());
        session.HasFastPath = hasFastPath;

        var error = await Assert.ThrowsAsync<DatabaseException>(() =>
            session.InsertAsync(Bytes("INSERT INTO nowhere (v) VALUES ('a')"), Attempted, Cancellation)
        );

        Assert.Equal(MySqlErrorCode.NoSuchTable, error.Number);
        Assert.Contains("(error 1146, 42S02)", error.Message, StringComparison.Ordinal);
        Assert.Equal(1, await session.InsertAsync(Bytes($"{s_head}a{s_tail}"), Attempted, Cancellation));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_killed_session_is_lost_with_its_transaction(bool hasFastPath)
    {
        var server = await mariaDb.GetAsync();
        await using var session = await SessionAsync(server);
        session.HasFastPath = hasFastPath;
        var schema = await session.ValueAsync("SELECT DATABASE()", Attempted, Cancellation);
        await session.ExecuteAsync("START TRANSACTION", Attempted, Cancellation);
        await session.InsertAsync(Bytes($"{s_head}a{s_tail}"), Attempted, Cancellation);
        await server.ExecuteAsync($"KILL {session.Id}", cancellationToken: Cancellation);

        var error = await Assert.ThrowsAsync<DatabaseException>(() =>
            session.InsertAsync(Bytes($"{s_head}b{s_tail}"), Attempted, Cancellation)
        );

        Assert.True(error.IsLost, error.Message);
        Assert.Equal("0", await server.ScalarAsync("SELECT COUNT(*) FROM t", schema, Cancellation));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_cancelled_statement_rolls_back_its_transaction(bool hasFastPath)
    {
        var server = await mariaDb.GetAsync();
        var session = await SessionAsync(server);
        session.HasFastPath = hasFastPath;
        var schema = await session.ValueAsync("SELECT DATABASE()", Attempted, Cancellation);
        await session.ExecuteAsync("START TRANSACTION", Attempted, Cancellation);
        await using var other = await server.OpenAsync(schema, cancellationToken: Cancellation);
        await ExecuteAsync(other, "LOCK TABLES t READ");
        using var cancelled = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var threads = $"SELECT COUNT(*) FROM information_schema.processlist WHERE id = {session.Id}";

        var insert = session.InsertAsync(Bytes($"{s_head}a{s_tail}"), Attempted, cancelled.Token);
        while (await server.ScalarAsync($"{threads} AND info LIKE 'INSERT%'", null, Cancellation) != "1") { }

        await cancelled.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => insert);
        await session.DisposeAsync();
        await ExecuteAsync(other, "UNLOCK TABLES");
        while (await server.ScalarAsync(threads, null, Cancellation) != "0") { }

        Assert.Equal("0", await server.ScalarAsync("SELECT COUNT(*) FROM t", schema, Cancellation));
    }

    [Fact]
    public async Task Statements_work_the_same_way_over_TLS()
    {
        await using var server = await MariaDbServer.StartAsync(Dataset.Roomy with { Tls = true });
        var connection = DumpFixture.Connection(server) with { Tls = new(server.Certificates!.AuthorityFile) };
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await using var session = await new MySqlDialer(connection, _ => null).OpenAsync(Cancellation);
        await PrepareAsync(session, schema);

        Assert.Equal(
            1,
            await session.InsertAsync(Bytes($"{s_head}{new string('x', Packet)}{s_tail}"), Attempted, Cancellation)
        );

        Assert.NotEqual(
            "",
            (await session.FirstAsync("SHOW STATUS LIKE 'Ssl_cipher'", Attempted, Cancellation))!.Values[1]
        );
        Assert.Equal($"{Packet}", await session.ValueAsync("SELECT LENGTH(v) FROM t", Attempted, Cancellation));
    }

    private static async Task ExecuteAsync(MySqlConnection connection, string sql)
    {
        await using var command = new MySqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync(Cancellation);
    }

    private static byte[] Bytes(string sql) => Encoding.UTF8.GetBytes(sql);

    private async Task<SqlServer> ServerAsync(bool isMySql) =>
        isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();

    private static async Task<MySqlSession> SessionAsync(SqlServer server)
    {
        var schema = await server.CreateSchemaAsync("CHARACTER SET utf8mb4", Cancellation);
        var session = await DumpFixture.OpenAsync(server);
        await PrepareAsync(session, schema);
        return session;
    }

    private static async Task PrepareAsync(MySqlSession session, string schema)
    {
        await session.ExecuteAsync($"USE {schema}", "prepare", Cancellation);
        const string table = "CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, v LONGTEXT)";
        await session.ExecuteAsync(table, "prepare", Cancellation);
    }
}
