using Dr.Findings;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql.Recovery.Preflight;

/// <summary>Checks that a server can take a restore and then serve Rancher, regardless of what is restored. Pure.</summary>
internal static class TargetRules
{
    private static readonly string[] s_readOnly = ["read_only", "super_read_only", "innodb_read_only"];

    // These apply regardless of privileges. The second allows a table without a primary key, but rejects its rows.
    private static readonly (string Variable, string[] Refusing, string Instead)[] s_keysOfAll =
    [
        ("innodb_force_primary_key", ["ON"], "OFF"),
        ("pxc_strict_mode", ["ENFORCING", "MASTER"], "PERMISSIVE"),
    ];

    public static IEnumerable<Finding> Evaluate(TargetState state, MySqlInventory inventory) =>
        [
            .. RancherRequirements.Of(state.Survey, inventory.RancherNodes, state.Endpoint),
            .. Writable(state),
            .. Galera(state),
            .. Replica(state),
            .. Version(state),
            .. Keys(state),
            .. KeysOfAll(state),
        ];

    private static IEnumerable<Finding> Writable(TargetState state)
    {
        foreach (var variable in s_readOnly.Where(variable => state.IsOn(variable) == true))
        {
            yield return new Finding(
                Severity.Critical,
                Codes.Mysql.ReadOnly,
                state.Endpoint,
                $"{variable} is on",
                $"SET GLOBAL {variable} = OFF, unless this server is a replica"
            );
        }

        if (state.Number("innodb_force_recovery") > 0)
        {
            yield return new Finding(
                Severity.Critical,
                Codes.Mysql.ForceRecovery,
                state.Endpoint,
                $"innodb_force_recovery is {state.Number("innodb_force_recovery")}: the server is in recovery mode",
                "restore onto a healthy server"
            );
        }
    }

    private static IEnumerable<Finding> Galera(TargetState state)
    {
        if (state.Survey.Galera is not { } galera)
        {
            yield break;
        }

        if (!galera.IsPrimary || galera.LocalState != "Synced" || !galera.Ready)
        {
            yield return new Finding(
                Severity.Critical,
                Codes.Mysql.GaleraNotReady,
                state.Endpoint,
                $"wsrep_cluster_status is {galera.ClusterStatus} (wanted: Primary), wsrep_local_state_comment {galera.LocalState} (Synced), "
                    + $"wsrep_ready {(galera.Ready ? "ON" : "OFF")} (ON)",
                "join the node to its cluster first, or name another node in the inventory"
            );
        }

        if (SurveyFindings.TooFewMembers(galera, state.Endpoint) is { } few)
        {
            yield return few;
        }

        yield return new Finding(
            Severity.Notice,
            Codes.Mysql.GaleraOneWriter,
            state.Endpoint,
            $"this is a node of a Galera cluster of {galera.ClusterSize}; Rancher works with it only while all writes go to one node",
            "configure the cluster's proxy to send all traffic to this node"
        );
    }

    private static IEnumerable<Finding> Replica(TargetState state)
    {
        if (state.Survey.Replication.Count > 0)
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Mysql.TargetReplica,
                state.Endpoint,
                "replicates from another server: its writes would be mixed with the restored data",
                "restore onto the source, or end the replication first (STOP REPLICA, RESET REPLICA ALL; STOP SLAVE, RESET SLAVE ALL)"
            );
        }
    }

    private static IEnumerable<Finding> Version(TargetState state)
    {
        if (!state.Flavour.IsSupported)
        {
            yield return new Finding(
                Severity.Critical,
                Codes.Mysql.VersionUnsupported,
                state.Endpoint,
                $"{state.Flavour} is too old for Dr to restore onto",
                "use MySQL 5.7 or later, or MariaDB 10.2 or later"
            );
        }
    }

    // In every Rancher database, Liquibase's change log table has no primary key.
    private static IEnumerable<Finding> Keys(TargetState state)
    {
        if (
            state.IsOn("sql_require_primary_key") == true
            && state.IsOn("sql_generate_invisible_primary_key") != true
            && !state.Survey.Grants.HasGlobal("SUPER", "SYSTEM_VARIABLES_ADMIN", "SESSION_VARIABLES_ADMIN")
        )
        {
            yield return new Finding(
                state.HasRoles ? Severity.Warning : Severity.Critical,
                Codes.Mysql.KeyRequired,
                state.Endpoint,
                $"sql_require_primary_key is ON, and {state.Account} may not turn it off for its session: tables without a primary key (Rancher has one) cannot be created",
                "GRANT SESSION_VARIABLES_ADMIN ON *.* TO that account for the duration of the restore"
            );
        }
    }

    private static IEnumerable<Finding> KeysOfAll(TargetState state) =>
        from setting in s_keysOfAll
        let value = state.Survey[setting.Variable] ?? ""
        where setting.Refusing.Contains(value)
        select new Finding(
            Severity.Critical,
            Codes.Mysql.KeyRequired,
            state.Endpoint,
            $"{setting.Variable} is {value}: tables without a primary key (Rancher has one) cannot be restored",
            $"SET GLOBAL {setting.Variable} = {setting.Instead}, and the same in the server's configuration"
        );
}
