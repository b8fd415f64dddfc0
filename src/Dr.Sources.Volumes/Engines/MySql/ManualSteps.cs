using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>What the user must do where Dr cannot arrange the replication. Pure.</summary>
internal static class ManualSteps
{
    public const string Bootstrap =
        "stop all members, and run `dr-service backup`, because the others lose their data. On the one whose data counts, set `safe_to_bootstrap: 1` in grastate.dat, and start it with `--wsrep-new-cluster`. "
        + "On the others, delete grastate.dat and gvwstate.dat, and start them";

    private const string OfMariaDb =
        "on the primary, run `mariadb-dump --all-databases --routines --events --single-transaction --master-data --gtid >all.sql`. "
        + "On each replica, drop the application's databases, and run `STOP SLAVE; RESET SLAVE ALL; RESET MASTER; SET sql_log_bin=0; SOURCE all.sql;` and "
        + "`CHANGE MASTER TO MASTER_HOST='HOST', MASTER_USER='USER', MASTER_PASSWORD='PASSWORD', MASTER_USE_GTID=slave_pos; START SLAVE;`";

    private const string OfMySql =
        "on the primary and each replica, run `INSTALL PLUGIN clone SONAME 'mysql_clone.so';` if that is missing. On each replica, run "
        + "`STOP REPLICA; SET GLOBAL clone_valid_donor_list='HOST:3306'; CLONE INSTANCE FROM root@'HOST':3306 IDENTIFIED BY 'PASSWORD';`. "
        + "After its restart, run `SELECT binlog_file, binlog_position FROM performance_schema.clone_status;` and "
        + "`RESET REPLICA ALL; CHANGE REPLICATION SOURCE TO SOURCE_HOST='HOST', SOURCE_USER='USER', SOURCE_PASSWORD='PASSWORD', "
        + "SOURCE_LOG_FILE='FILE', SOURCE_LOG_POS=POSITION; START REPLICA;`. With GTIDs, use SOURCE_AUTO_POSITION=1 instead of the file and position";

    public static ManualStep GroupReplication { get; } =
        new(
            "uses Group Replication, which Dr does not start",
            "on the member with the largest @@gtid_executed, run `SET GLOBAL group_replication_bootstrap_group=ON; START GROUP_REPLICATION; "
                + "SET GLOBAL group_replication_bootstrap_group=OFF;`, and on the others `START GROUP_REPLICATION;`"
        );

    public static bool IsMariaDb(this PlannedDatabase database) =>
        (database.First.Fact(MemberFacts.Engine) ?? database.Engine) == MySqlEngine.MariaDb.Name;

    public static string SetUpReplicas(PlannedDatabase database) =>
        $"a replica can lack rows without reporting an error. To set it up again, run `dr-service backup`, which keeps what only the replica has. Then, {(database.IsMariaDb() ? OfMariaDb : OfMySql)}";

    public static ManualStep NotFollowing(PlannedDatabase database, PlannedServer replica, string reason) =>
        new($"has a replica that may not match its primary: {replica.Claim} {reason}", SetUpReplicas(database));

    public static ManualStep Delay(PlannedServer replica, string seconds) =>
        new(
            $"has lost the delay of its replica {replica.Claim}",
            $"there, run `STOP SLAVE; CHANGE MASTER TO MASTER_DELAY={seconds}; START SLAVE;`"
        );

    /// <returns>Null if all its addresses lead to the clone's own servers.</returns>
    public static ManualStep? BeforeCloneStarts(PlannedDatabase database)
    {
        if (database.Servers.Any(server => server.Has(MemberFacts.GroupReplication)))
        {
            return new(
                "may join the replication group of its original",
                "start each member with `--group-replication-start-on-boot=OFF`, and give it another group_replication_group_name and only the clone's members as seeds"
            );
        }

        var isUnknown = database.Servers.Count > 1 && !database.Servers.All(server => server.Has(MemberFacts.Copy));
        if (!isUnknown && !database.Servers.Any(server => server.Has(MemberFacts.AbsoluteAddress)))
        {
            return null;
        }

        if (database.First.Has(MemberFacts.Galera))
        {
            return new(
                "may join the cluster of its original",
                "before you start the clone, check that wsrep_cluster_address names only its own members, or give it another wsrep_cluster_name"
            );
        }

        return new(
            "may replicate from its original",
            database.IsMariaDb()
                ? "start each replica with `--skip-slave-start`, and run `CHANGE MASTER TO MASTER_HOST='HOST', MASTER_USE_GTID=slave_pos; START SLAVE;` with the clone's primary"
                : "start each replica with `--skip-replica-start`, and run `CHANGE REPLICATION SOURCE TO SOURCE_HOST='HOST'; START REPLICA;` with the clone's primary. "
                    + "Without GTIDs, add SOURCE_LOG_FILE and SOURCE_LOG_POS with Source_Log_File and Read_Source_Log_Pos of `SHOW REPLICA STATUS`"
        );
    }
}
