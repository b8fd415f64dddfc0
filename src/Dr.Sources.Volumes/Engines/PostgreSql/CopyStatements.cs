using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>The queries of a <see cref="PostgreSqlCopy"/> about the state of its server.</summary>
internal static class CopyStatements
{
    public const string Slot = "'dr_' || pg_backend_pid()";

    public const string PermanentSlots = """
        SELECT slot_name
        FROM pg_replication_slots
        WHERE slot_type = 'physical' AND NOT temporary
        """;

    // Each unlogged table has a file with this suffix.
    public const string Traits = $"""
        SELECT '{Subscriptions}' FROM pg_subscription
        UNION SELECT '{LogicalSlots}' FROM pg_replication_slots WHERE slot_type = 'logical' AND NOT temporary
        UNION SELECT '{UnloggedTables}' FROM pg_database, pg_ls_dir('base/' || oid, true, false) AS file WHERE file ~ '_init$'
        ORDER BY 1
        """;

    // The column wal_status came with PostgreSQL 13.
    public const string OwnSlot = $"""
        SELECT slot_name
        FROM pg_replication_slots
        WHERE slot_name = {Slot}
          AND restart_lsn IS NOT NULL
          AND to_jsonb(pg_replication_slots) ->> 'wal_status' IS DISTINCT FROM 'lost'
        """;

    private const string Subscriptions = nameof(DatabaseTrait.Subscriptions);
    private const string LogicalSlots = nameof(DatabaseTrait.LogicalSlots);
    private const string UnloggedTables = nameof(DatabaseTrait.UnloggedTables);
}
