using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Capture;

/// <summary>Findings about a server that affect a capture. Pure.</summary>
internal static class SurveyFindings
{
    private static readonly Version s_binlogAdmin = new(10, 5, 2);

    /// <exception cref="SourceUnavailableException">It is a Galera node whose data is currently unreliable.</exception>
    public static void RefuseUnfit(ServerSurvey survey, string endpoint)
    {
        if (survey.Galera is { } galera && (!galera.IsPrimary || !galera.Ready))
        {
            throw new SourceUnavailableException(
                $"will not capture {endpoint}: this Galera node is {galera.ClusterStatus}, {galera.LocalState}, "
                    + $"and {(galera.Ready ? "ready" : "not ready")}",
                "capture a node that belongs to the primary component, or recover the cluster first"
            );
        }
    }

    public static IReadOnlyList<Finding> Of(
        ServerSurvey survey,
        MySqlCaptureOptions options,
        MySqlConnectionOptions connection
    )
    {
        var endpoint = connection.Endpoint;
        return
        [
            .. OfGalera(survey, endpoint),
            .. survey.Replication.SelectMany(row => OfReplica(row, options, endpoint)),
            .. survey.IsReplicationHidden ? new[] { Hidden(survey, endpoint) } : [],
            .. survey.IsRenamingHidden ? new[] { RenamesHidden(endpoint) } : [],
            .. survey is { KeepsReadTables: true, MayLeaveLog: false } ? new[] { Kept(survey, endpoint) } : [],
            .. connection is { Tls: null, StaysOnThisMachine: false } ? new[] { Unverified(endpoint) } : [],
        ];
    }

    /// <summary>Reports that the account cannot use any lock strategy.</summary>
    public static IEnumerable<Finding> OfLock(LockStrategy strategy, string endpoint) =>
        strategy != LockStrategy.None
            ? []
            :
            [
                new Finding(
                    Severity.Notice,
                    Codes.Mysql.NoGlobalLock,
                    endpoint,
                    "does not let the account lock the server or its tables: one connection reads everything, and no position is known",
                    "GRANT RELOAD, PROCESS ON *.*"
                ),
            ];

    /// <summary>Reports that the server's disk is nearly full.</summary>
    /// <param name="free">Free bytes; null if unknown.</param>
    /// <param name="taken">Estimated size of the captured schemas.</param>
    public static IEnumerable<Finding> OfFreeSpace(long? free, long taken, string endpoint) =>
        free >= taken || free is null
            ? []
            :
            [
                new Finding(
                    Severity.Notice,
                    Codes.Mysql.NoRoom,
                    endpoint,
                    $"has {HumanText.Size(free.Value)} free in its data directory, and the captured schemas take {HumanText.Size(taken)}: "
                        + "restored tables would not fit next to them, and a server with a full disk stalls",
                    "free up space there, or give the server a larger disk"
                ),
            ];

    private static Finding Hidden(ServerSurvey survey, string endpoint) =>
        new(
            Severity.Notice,
            Codes.Mysql.ReplicationHidden,
            endpoint,
            survey.IsHiddenReplica
                ? "is or was a replica, and does not let the account read the replica status: the age of its data is unknown"
                : "does not let the account read the replica status: if it is a replica, its lag is unknown",
            survey.Flavour.IsMariaDb ? "GRANT SLAVE MONITOR ON *.*" : "GRANT REPLICATION CLIENT ON *.*"
        );

    private static Finding RenamesHidden(string endpoint) =>
        new(
            Severity.Notice,
            Codes.Mysql.RenamesHidden,
            endpoint,
            "does not let the account detect table renames: if two tables with the same definition swap names during a backup, "
                + "the point may have the rows of one under the name of the other",
            "GRANT PROCESS ON *.*; if the account has it, make sure that the server has information_schema.INNODB_SYS_TABLES"
        );

    private static Finding Kept(ServerSurvey survey, string endpoint) =>
        new(
            Severity.Notice,
            Codes.Mysql.TablesKept,
            endpoint,
            "keeps metadata locks on the tables read until the backup ends: ALTER TABLE has to wait, and other clients queue behind it",
            $"GRANT {(survey.Flavour.Version >= s_binlogAdmin ? "BINLOG ADMIN" : "SUPER")} ON *.*"
        );

    private static Finding Unverified(string endpoint) =>
        new(
            Severity.Notice,
            Codes.Mysql.Unverified,
            endpoint,
            "is reached over a network without certificate verification: an attacker could read the traffic or impersonate the server",
            "set mysql.tls.ca in dr.yaml to the CA of the server's certificate"
        );

    private static IEnumerable<Finding> OfGalera(ServerSurvey survey, string endpoint)
    {
        if (survey.Galera is not { } galera)
        {
            yield break;
        }

        // GaleraDesync reports desynced nodes, because it knows whether Dr desynced them.
        if (galera.MayBeBehind)
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Mysql.GaleraNotSynced,
                endpoint,
                $"is {galera.LocalState}: it may be behind the cluster",
                "wait until wsrep_local_state_comment says Synced, or capture another node"
            );
        }

        if (galera.IsWriter)
        {
            yield return new Finding(
                Severity.Notice,
                Codes.Mysql.GaleraWriter,
                endpoint,
                "is the Galera node that takes writes, so it is not desynced: a slow backup may stall the cluster",
                "capture another node: set mysql.host to that node, not to the proxy"
            );
        }

        if (TooFewMembers(galera, endpoint) is { } few)
        {
            yield return few;
        }
    }

    /// <summary>Null if the cluster can survive losing a member.</summary>
    public static Finding? TooFewMembers(GaleraState galera, string endpoint) =>
        galera.ClusterSize >= 3
            ? null
            : new Finding(
                Severity.Warning,
                Codes.Mysql.GaleraSmall,
                endpoint,
                $"the Galera cluster has {galera.ClusterSize} members; it needs 3 to survive losing one",
                "recover the missing members"
            );

    private static IEnumerable<Finding> OfReplica(SqlRow row, MySqlCaptureOptions options, string endpoint)
    {
        if (options.Schemas.Any(schema => ReplicationFilters.AreOn(row, schema)))
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Mysql.ReplicationFiltered,
                endpoint,
                "is a replica that filters out changes to the captured schemas: rows are missing or stale",
                "see Replicate_… in SHOW REPLICA STATUS (SHOW SLAVE STATUS); capture the source, or a replica without such filters"
            );
        }

        var channel = new ReplicaChannel(row);
        var lag = channel.SecondsBehind;
        if (lag is null)
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Mysql.ReplicationStopped,
                endpoint,
                $"is a replica that does not replicate from {channel.Primary}, so its data is as old as its last transaction: "
                    + (channel.WhyStopped ?? "its lag is unknown"),
                "see SHOW REPLICA STATUS (SHOW SLAVE STATUS) for the reason; if the server is now the primary, run RESET REPLICA ALL (RESET SLAVE ALL)"
            );
        }
        else if (lag > options.MaximumLag.TotalSeconds)
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Mysql.ReplicationLag,
                endpoint,
                $"is {lag} s behind its source; {options.MaximumLag.TotalSeconds:0} s are allowed (maximumLag)",
                "wait for it, or capture another server"
            );
        }
    }
}
