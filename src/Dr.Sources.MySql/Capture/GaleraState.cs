using System.Globalization;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Capture;

/// <summary>The status of a Galera node.</summary>
/// <param name="ClusterSize">Members that it sees, including itself.</param>
/// <param name="ClusterStatus"><c>Primary</c> if it belongs to the majority.</param>
/// <param name="LocalState"><c>Synced</c>, <c>Donor/Desynced</c>, <c>Joined</c> …</param>
/// <param name="Ready">Whether it accepts statements.</param>
/// <param name="LastCommitted">The last committed write set.</param>
/// <param name="Desynced">Whether it may lag without slowing the other nodes.</param>
/// <param name="Sent">Bytes of write sets replicated to other nodes since startup.</param>
/// <param name="Received">Bytes of write sets received from other nodes.</param>
public sealed record GaleraState(
    int ClusterSize,
    string ClusterStatus,
    string LocalState,
    bool Ready,
    string StateUuid,
    string LastCommitted,
    bool Desynced,
    long Sent = 0,
    long Received = 0
)
{
    // Nodes also exchange progress messages of one number each, which count as received bytes.
    private const int ProgressSize = sizeof(long);

    /// <summary>Whether both this node and others took writes between the samples; false if not sampled.</summary>
    public bool HasSeveralWriters { get; init; }

    /// <summary>Whether this node takes the cluster's writes; false if not sampled.</summary>
    public bool IsWriter { get; init; }

    public bool IsPrimary => ClusterStatus == "Primary";

    /// <summary>A desynced node does not count: a backup desyncs its node, and reports one that it finds desynced.</summary>
    public bool MayBeBehind => LocalState != "Synced" && !Desynced;

    public string Position => $"{StateUuid}:{LastCommitted}";

    /// <summary>Samples twice, a second apart, to find which node takes writes. Null if the server is not a Galera node.</summary>
    public static async Task<GaleraState?> WatchAsync(MySqlSession session, CancellationToken cancellationToken)
    {
        if (await ReadAsync(session, cancellationToken) is not { } before)
        {
            return null;
        }

        await session.ExecuteAsync("DO SLEEP(1)", "sample Galera's write activity", cancellationToken);
        var after = await ReadAsync(session, cancellationToken);
        return after?.Since(before);
    }

    /// <summary>This state, with the write activity since an earlier sample.</summary>
    internal GaleraState Since(GaleraState before)
    {
        var sends = Sent > before.Sent;
        var receives = Received > before.Received;
        return this with
        {
            HasSeveralWriters = sends && receives,
            // If there were no writes between the samples, use the totals.
            IsWriter = sends || (!receives && Sent > Received),
        };
    }

    /// <summary>Null if the server is not a Galera node.</summary>
    public static async Task<GaleraState?> ReadAsync(MySqlSession session, CancellationToken cancellationToken)
    {
        var rows = await session.RowsAsync(
            "SHOW GLOBAL STATUS LIKE 'wsrep%'",
            "read the state of Galera",
            cancellationToken
        );
        var status = rows.ToDictionary(row => row.Values[0]!, row => row.Values[1] ?? "", StringComparer.Ordinal);
        if (!int.TryParse(status.GetValueOrDefault("wsrep_cluster_size"), out var size) || size == 0)
        {
            return null;
        }

        var variables = await session.VariablesAsync(["wsrep_on", "wsrep_desync"], cancellationToken);
        return variables.GetValueOrDefault("wsrep_on") != "ON"
            ? null
            : new GaleraState(
                size,
                status.GetValueOrDefault("wsrep_cluster_status", ""),
                status.GetValueOrDefault("wsrep_local_state_comment", ""),
                status.GetValueOrDefault("wsrep_ready") == "ON",
                status.GetValueOrDefault("wsrep_cluster_state_uuid", ""),
                status.GetValueOrDefault("wsrep_last_committed", ""),
                variables.GetValueOrDefault("wsrep_desync") == "ON",
                Count(status, "wsrep_replicated_bytes"),
                Count(status, "wsrep_received_bytes") - (ProgressSize * Count(status, "wsrep_received"))
            );
    }

    private static long Count(Dictionary<string, string> status, string name) =>
        long.TryParse(status.GetValueOrDefault(name), CultureInfo.InvariantCulture, out var count) ? count : 0;
}
