using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Capture;

/// <summary>Determines whether a replica filters out changes to a schema. Pure.</summary>
internal static class ReplicationFilters
{
    /// <param name="replica">The replica status for one source.</param>
    public static bool AreOn(SqlRow replica, string schema)
    {
        var wanted = Of(replica, "Replicate_Do_DB");
        string[] tables = [.. Of(replica, "Replicate_Do_Table"), .. Of(replica, "Replicate_Wild_Do_Table")];
        string[] ignored = [.. Of(replica, "Replicate_Ignore_Table"), .. Of(replica, "Replicate_Wild_Ignore_Table")];
        return (wanted.Length > 0 && !wanted.Contains(schema))
            || (tables.Length > 0 && !Array.Exists(tables, table => IsIn(table, schema) && IsAll(table)))
            || Of(replica, "Replicate_Ignore_DB").Contains(schema)
            || Array.Exists(ignored, table => IsIn(table, schema));
    }

    /// <returns>Null if no channel filters any of the schemas.</returns>
    public static string? Describe(IEnumerable<SqlRow> channels, IEnumerable<string> schemas) =>
        schemas.FirstOrDefault(schema => channels.Any(channel => AreOn(channel, schema))) is { } filtered
            ? $"the replica filters out changes to {filtered}"
            : null;

    private static string[] Of(SqlRow replica, string filter) =>
        replica.Text(filter).Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static bool IsAll(string table) => table.EndsWith(".%", StringComparison.Ordinal);

    private static bool IsIn(string table, string schema) => Grants.Matches(table.Split('.')[0], schema);
}
