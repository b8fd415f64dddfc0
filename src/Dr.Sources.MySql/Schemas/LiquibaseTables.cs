using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;

namespace Dr.Sources.MySql.Schemas;

/// <summary>Liquibase's two tables, identified by name and columns, because any table could have the name.</summary>
internal static class LiquibaseTables
{
    /// <summary>The required columns of a lock table.</summary>
    public static IReadOnlyList<string> LockColumns { get; } = ["LOCKED", "LOCKEDBY", "LOCKGRANTED"];

    private static readonly string[] s_logColumns = ["ID", "AUTHOR", "FILENAME", "ORDEREXECUTED"];

    public const string Lock = "DATABASECHANGELOGLOCK";

    public const string Log = "DATABASECHANGELOG";

    /// <summary>The name of the change log table; null if there is none.</summary>
    public static string? LogOf(SchemaModel schema) => Find(schema, Log, s_logColumns);

    /// <summary>The name of the lock table; null if there is none.</summary>
    public static string? LockOf(SchemaModel schema) => Find(schema, Lock, LockColumns);

    /// <summary>Their state as the session sees it; null if neither exists.</summary>
    public static async Task<LiquibaseFacts?> ReadAsync(
        MySqlSession session,
        SchemaModel schema,
        CancellationToken cancellationToken
    )
    {
        var log = LogOf(schema);
        var locks = LockOf(schema);
        if (log is null && locks is null)
        {
            return null;
        }

        var newest = log is null ? null : await NewestAsync(session, Sql.Name(schema.Name, log), cancellationToken);
        var holder = locks is null ? null : await HolderAsync(session, schema.Name, locks, cancellationToken);
        return new LiquibaseFacts(newest?.Number("n"), newest?["id"], holder is not null, holder?["LOCKEDBY"]);
    }

    /// <summary>The lock's holder, in <c>LOCKEDBY</c>; null if the lock is free.</summary>
    public static Task<SqlRow?> HolderAsync(
        MySqlSession session,
        string schema,
        string locks,
        CancellationToken cancellationToken
    )
    {
        var name = Sql.Name(schema, locks);
        return session.FirstAsync($"SELECT LOCKEDBY FROM {name} WHERE LOCKED <> 0", $"read {name}", cancellationToken);
    }

    private static Task<SqlRow?> NewestAsync(MySqlSession session, string log, CancellationToken cancellationToken) =>
        session.FirstAsync(
            $"SELECT COUNT(*) AS n, (SELECT ID FROM {log} ORDER BY ORDEREXECUTED DESC LIMIT 1) AS id FROM {log}",
            $"read {log}",
            cancellationToken
        );

    private static string? Find(SchemaModel schema, string name, IReadOnlyList<string> columns) =>
        schema
            .Tables.FirstOrDefault(table =>
                table.Name.Equals(name, StringComparison.OrdinalIgnoreCase)
                && columns.All(wanted =>
                    table.Columns.Any(column => column.Facts.Name.Equals(wanted, StringComparison.OrdinalIgnoreCase))
                )
            )
            ?.Name;
}
