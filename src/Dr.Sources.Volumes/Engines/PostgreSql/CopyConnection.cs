using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>A connection to a server that lasts for a whole backup.</summary>
internal sealed class CopyConnection(CopySession session) : IAsyncDisposable
{
    /// <summary>Its directory is <c>pg_wal</c>.</summary>
    public CopySession Session => session;

    public static async Task<CopyConnection> OpenAsync(
        PostgreSqlLogin login,
        SessionHost node,
        CancellationToken cancellationToken
    )
    {
        var process = login.Server.Process;
        var wal = login.Server.Parts["pg_wal"];
        // A slot keeps WAL, so the session ends if that fills the disk.
        var space = new ReserveSpace(process.Key, wal.Seen, Needed: 0) { IsNodeDisk = wal.Volume.Path is not null };
        var connection = new CopyConnection(
            await CopySession.StartAsync(node, space, process.Enter(PostgreSqlLogin.Psql), cancellationToken)
        );
        try
        {
            await connection.Session.WriteLineAsync(login.Variables, cancellationToken);
            await connection.QueryAsync(
                "SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN ('idle_session_timeout', 'transaction_timeout')",
                cancellationToken
            );
            return connection;
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    public Task<List<string>> QueryAsync(string query, CancellationToken cancellationToken) =>
        session.ExchangeAsync($"{query};\n\\echo {NodeSession.EndOfAnswer}", cancellationToken);

    /// <summary>Of a primary. With synchronous_commit off, a commit is acknowledged before it is written.</summary>
    public async Task<long> ReadPositionAsync(CancellationToken cancellationToken) =>
        long.Parse(
            (await QueryAsync("SELECT pg_current_wal_insert_lsn() - '0/0'", cancellationToken))[0],
            provider: null
        );

    /// <returns>Null if it has none.</returns>
    public async Task<List<DatabaseTrait>?> ReadTraitsAsync(CancellationToken cancellationToken) =>
        await QueryAsync(CopyStatements.Traits, cancellationToken) is [_, ..] names
            ? names.ConvertAll(Enum.Parse<DatabaseTrait>)
            : null;

    public ValueTask DisposeAsync() => session.DisposeAsync();
}
