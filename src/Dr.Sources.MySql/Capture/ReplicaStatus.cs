using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Capture;

/// <summary>Reads what a server replicates.</summary>
internal static class ReplicaStatus
{
    /// <summary>One row for each primary; null if the account lacks the privilege.</summary>
    public static async Task<IReadOnlyList<SqlRow>?> ReadAsync(
        MySqlSession session,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await session.RowsAsync(
                session.Flavour.ReplicaStatement,
                "read the state of replication",
                cancellationToken
            );
        }
        catch (DatabaseException exception) when (exception.IsDenied)
        {
            return null;
        }
    }

    /// <summary>Whether MariaDB replicates or has done so, by what it shows to every account. MySQL shows nothing.</summary>
    /// <param name="isGalera">Such a node also records positions that it received from other nodes.</param>
    public static async Task<bool> HasTracesAsync(
        MySqlSession session,
        bool isGalera,
        CancellationToken cancellationToken
    )
    {
        const string Attempted = "find out whether the server is a replica";
        if (!session.Flavour.IsMariaDb)
        {
            return false;
        }

        var running = await session.FirstAsync(
            "SHOW GLOBAL STATUS LIKE 'Slaves_running'",
            Attempted,
            cancellationToken
        );
        return running?.Number("Value") > 0
            || (
                !isGalera
                && await session.ValueAsync("SELECT @@GLOBAL.gtid_slave_pos", Attempted, cancellationToken) is [_, ..]
            );
    }
}
