using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Changes;

/// <summary>What a server needs so that its binary log has every change as rows. Pure.</summary>
internal static class BinlogRequirements
{
    /// <param name="status">The row of <c>SHOW MASTER STATUS</c>; null if there is none.</param>
    /// <returns>The first obstacle; null if there is none.</returns>
    public static (string Why, string Hint)? Evaluate(
        ServerSurvey survey,
        SqlRow? status,
        IReadOnlyList<string> schemas
    )
    {
        var only = Names(status, "Binlog_Do_DB");
        var ignored = Names(status, "Binlog_Ignore_DB");
        var relays = (survey["log_replica_updates"] ?? survey["log_slave_updates"]) == "ON";
        return survey["log_bin"] != "ON"
                ? ("it has no binary log", "set log_bin and binlog_format = ROW in the server's configuration")
            : survey["binlog_format"] != "ROW"
                ? (
                    $"binlog_format is {survey["binlog_format"]}",
                    "set binlog_format = ROW in the server's configuration, and restart its clients"
                )
            : (survey.Galera is not null || survey.Replication.Count > 0 || survey.IsHiddenReplica) && !relays
                ? ("its binary log lacks the changes that it receives from other servers", "set log_slave_updates = ON")
            : schemas.FirstOrDefault(schema => ignored.Contains(schema) || (only.Length > 0 && !only.Contains(schema)))
                is { } filtered
                ? ($"its binary log leaves out {filtered}", "change binlog_do_db or binlog_ignore_db")
            : ReplicationFilters.Describe(survey.Replication, schemas) is { } ignoring
                ? (ignoring, "follow the primary, or rebuild the replica without that filter")
            : survey["log_bin_compress"] == "ON" || survey["binlog_transaction_compression"] == "ON"
                ? ("its binary log is compressed", "turn log_bin_compress and binlog_transaction_compression off")
            : !survey.Grants.HasRoles && !survey.Grants.HasGlobal("REPLICATION SLAVE", "REPLICATION REPLICA")
                ? ("the account may not read the binary log", "GRANT REPLICATION SLAVE ON *.* TO the account")
            : null;
    }

    private static string[] Names(SqlRow? status, string column) =>
        status?.Text(column).Split(',', StringSplitOptions.RemoveEmptyEntries) ?? [];
}
