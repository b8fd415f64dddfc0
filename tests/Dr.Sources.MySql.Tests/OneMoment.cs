using System.Text.RegularExpressions;
using Dr.Sources.MySql.Capture;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests;

/// <summary>Verifies that a dump is consistent while money moves between two tables.</summary>
internal sealed class OneMoment(DumpFixture fixture)
{
    public const string Accounts =
        "CREATE TABLE a (id INT PRIMARY KEY, v INT); CREATE TABLE b (id INT PRIMARY KEY, v INT); "
        + "INSERT INTO a VALUES (1, 1000), (2, 1000); INSERT INTO b VALUES (1, 1000), (2, 1000)";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Each transfer debits one table and credits the other in one transaction, so the sum is always the same.</summary>
    public async Task HoldsAsync(SqlServer server, string strategy, IReadOnlyList<string> grants)
    {
        var schema = await server.CreateSchemaAsync("", Cancellation);
        await server.ExecuteAsync(Accounts, schema, Cancellation);
        var account = await server.CreateUserAsync($"moment_{schema}", [.. grants, ReadRoutines(server)], Cancellation);
        using var enough = new UntilDisposed(Cancellation);
        var moved = 0;
        var writers = Enumerable
            .Range(1, 3)
            .Select(writer => MoveAsync(server, schema, writer, () => Interlocked.Increment(ref moved), enough.Token))
            .ToList();
        fixture.Started = _ => GoOnAsync();

        await GoOnAsync();
        var left = await DumpFixture.AskEachAsync(server, schema, $"SELECT SUM(v) FROM {schema}.a", account);
        var dump = await fixture.DumpAsync(
            server,
            new MySqlCaptureOptions { Schemas = [schema], ChunkSize = 1 },
            account
        );

        await enough.CancelAsync();
        await Task.WhenAll(writers);
        Assert.Equal(strategy == "one-connection" ? 1 : 8, left.Count);
        Assert.Single(left.Values.Distinct());
        Assert.Equal(strategy, dump.Facts.LockStrategy);
        Assert.Equal(Regex.IsMatch(grants[0], "BINLOG MONITOR|REPLICATION CLIENT"), dump.Facts.Position is not null);
        Assert.True(dump.Facts.SecondsLocked >= 0);
        var restored = $"{schema}_again";
        foreach (var file in dump.Files)
        {
            var text = await File.ReadAllTextAsync(file, Cancellation);
            await File.WriteAllTextAsync(
                file,
                text.Replace($"`{schema}`", $"`{restored}`", StringComparison.Ordinal),
                Cancellation
            );
            await server.LoadAsync(file, null, Cancellation);
        }

        Assert.Equal(
            "4000",
            await server.ScalarAsync("SELECT (SELECT SUM(v) FROM a) + (SELECT SUM(v) FROM b)", restored, Cancellation)
        );

        Task GoOnAsync()
        {
            var now = Volatile.Read(ref moved);
            return Waiting.UntilAsync(
                "the writers go on",
                Waiting.WaitTimeout,
                _ => Task.FromResult(Volatile.Read(ref moved) > now + 20),
                Cancellation
            );
        }
    }

    private static async Task MoveAsync(
        SqlServer server,
        string schema,
        int writer,
        Action moved,
        CancellationToken stop
    )
    {
        await using var connection = await server.OpenAsync(schema, cancellationToken: Cancellation);
        var id = 1 + (writer % 2);
        while (!stop.IsCancellationRequested)
        {
            await using var command = connection.CreateCommand();
            command.CommandText =
                $"START TRANSACTION; UPDATE a SET v = v - 1 WHERE id = {id}; UPDATE b SET v = v + 1 WHERE id = {id}; COMMIT";
            await command.ExecuteNonQueryAsync(Cancellation);
            moved();
        }
    }

    private static string ReadRoutines(SqlServer server) =>
        server is MySqlServer mySql && mySql.Version != MySqlVersion.V57
            ? "SHOW_ROUTINE ON *.*"
            : "SELECT ON mysql.proc";
}
