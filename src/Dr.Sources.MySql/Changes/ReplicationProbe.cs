using System.Globalization;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using MySqlConnector;

namespace Dr.Sources.MySql.Changes;

/// <summary>Samples the state of a followed server's replication.</summary>
internal sealed class ReplicationProbe(
    MySqlSession session,
    IReadOnlyDictionary<string, string> variables,
    TimeProvider clock
)
{
    // A denied statement counts as an error on the server, so it is not repeated for each sample.
    private static readonly TimeSpan s_retryDenied = TimeSpan.FromSeconds(30);

    private (long At, bool IsReplica)? _hidden;
    private long? _heartbeatsDeniedAt;

    public long ServerId => long.Parse(variables["server_id"], CultureInfo.InvariantCulture);

    public bool IsGalera =>
        variables.GetValueOrDefault("wsrep_on") == "ON"
        && variables.GetValueOrDefault("wsrep_provider", "none") is not ("none" or "");

    /// <summary>The time after which a replica that receives nothing shows that it is not connected, with a second to do so.</summary>
    public TimeSpan Timeout =>
        TimeSpan.FromSeconds(
            1
                + long.Parse(
                    variables.GetValueOrDefault("replica_net_timeout") ?? variables["slave_net_timeout"],
                    CultureInfo.InvariantCulture
                )
        );

    public static async Task<ReplicationProbe> OpenAsync(
        MySqlSession session,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        string[] names = ["server_id", "wsrep_on", "wsrep_provider", "replica_net_timeout", "slave_net_timeout"];
        var probe = new ReplicationProbe(session, await session.VariablesAsync(names, cancellationToken), clock);
        if (probe.IsGalera)
        {
            await session.ExecuteAsync("SET SESSION wsrep_sync_wait = 1", "turn on causal reads", cancellationToken);
        }

        return probe;
    }

    public async Task<Sample> SampleAsync(CancellationToken cancellationToken)
    {
        var isCutOff = IsGalera && !await ReachesClusterAsync(cancellationToken);
        if (!IsRecent(_hidden?.At))
        {
            if (await ReplicaStatus.ReadAsync(session, cancellationToken) is { } rows)
            {
                return new Sample(await ChannelsAsync(rows, cancellationToken), IsHiddenReplica: false, isCutOff);
            }

            _hidden = (clock.GetTimestamp(), await ReplicaStatus.HasTracesAsync(session, IsGalera, cancellationToken));
        }

        return new Sample([], _hidden!.Value.IsReplica, isCutOff);
    }

    // A causal read returns when the node has applied all that the cluster has committed. The node's status would still say Primary for
    // the first seconds of a partition.
    private async Task<bool> ReachesClusterAsync(CancellationToken cancellationToken)
    {
        try
        {
            await session.ValueAsync("SELECT 1", "wait for the Galera cluster", cancellationToken);
            return true;
        }
        catch (DatabaseException exception) when (!exception.IsLost)
        {
            return false;
        }
    }

    private async Task<IReadOnlyList<ReplicaChannel>> ChannelsAsync(
        IReadOnlyList<SqlRow> rows,
        CancellationToken cancellationToken
    )
    {
        var counts = rows.Count == 0 || session.Flavour.IsMariaDb ? [] : await HeartbeatsAsync(cancellationToken);
        return
        [
            .. rows.Select(row => new ReplicaChannel(
                row,
                row.Number("Slave_received_heartbeats")
                    ?? counts
                        .FirstOrDefault(count => count["CHANNEL_NAME"] == row["Channel_Name"])
                        ?.Number("COUNT_RECEIVED_HEARTBEATS")
            )),
        ];
    }

    private async Task<IReadOnlyList<SqlRow>> HeartbeatsAsync(CancellationToken cancellationToken)
    {
        try
        {
            return IsRecent(_heartbeatsDeniedAt)
                ? []
                : await session.RowsAsync(
                    "SELECT CHANNEL_NAME, COUNT_RECEIVED_HEARTBEATS FROM performance_schema.replication_connection_status",
                    "read the replica's heartbeats",
                    cancellationToken
                );
        }
        catch (DatabaseException exception) when (exception.IsDenied || exception.Number == MySqlErrorCode.NoSuchTable)
        {
            _heartbeatsDeniedAt = clock.GetTimestamp();
            return [];
        }
    }

    private bool IsRecent(long? denied) => denied is { } at && clock.GetElapsedTime(at) < s_retryDenied;

    /// <param name="IsHiddenReplica">The server is or was a replica, and the account cannot read its channels.</param>
    /// <param name="IsCutOff">It is a Galera node that cannot catch up with a primary component.</param>
    public sealed record Sample(IReadOnlyList<ReplicaChannel> Channels, bool IsHiddenReplica, bool IsCutOff);
}
