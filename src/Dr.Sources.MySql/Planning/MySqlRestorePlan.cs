using System.Text.Json.Serialization;

namespace Dr.Sources.MySql.Planning;

/// <summary>The database part of a restore plan.</summary>
/// <param name="Target">The server's state at planning time.</param>
/// <param name="Schemas">In the order of their names.</param>
public sealed record MySqlRestorePlan(
    MySqlSourceFacts Source,
    MySqlTargetFacts Target,
    IReadOnlyList<SchemaPlan> Schemas
)
{
    /// <summary>Null unless single tables are restored.</summary>
    public IReadOnlyList<TablePlan>? Tables { get; init; }

    /// <summary>The selected tables that exist in the target, and are left as they are.</summary>
    public IReadOnlyList<string>? KeptTables { get; init; }

    /// <summary>Plain bytes of the changes that are replayed after the load; null if there is no replay.</summary>
    public long? ChangesSize { get; init; }

    /// <summary>For each table or schema that is replaced under its own name; null if there is none.</summary>
    public IReadOnlyList<Discarded>? Discarded { get; init; }
}

/// <summary>The later changes of a table or schema that a restore discards.</summary>
/// <param name="Rows">The stored row changes; null if their number is unknown.</param>
public sealed record Discarded(string Name, long? Rows, string Text);

/// <summary>One schema to restore.</summary>
/// <param name="Name">As it was captured.</param>
/// <param name="Target">As it is restored.</param>
/// <param name="Replaced">The number of tables and views that will be dropped; null if the schema does not exist.</param>
public sealed record SchemaPlan(string Name, string Target, int? Replaced = null);

/// <summary>What is known about a database before it is loaded. Values are null if a plain dump does not record them.</summary>
/// <param name="Server">For display: <c>MariaDB 10.11.6</c>.</param>
/// <param name="LargestStatement">In bytes; the target must accept it.</param>
public sealed record MySqlSourceFacts(
    IReadOnlyList<SourceSchema> Schemas,
    string? Server = null,
    DateTimeOffset? CapturedAt = null,
    long? LargestStatement = null,
    int? LowerCaseTableNames = null
)
{
    /// <summary>A plain dump without an end marker: nothing shows whether it is complete.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool MayBeTruncated { get; init; }

    /// <summary>Plain bytes of all scripts; the server needs about twice that.</summary>
    public long PlainSize => Schemas.Sum(schema => schema.PlainSize);
}

/// <summary>One schema as it was captured.</summary>
/// <param name="PlainSize">Bytes of its scripts.</param>
/// <param name="Rows">The total of all tables; null if unknown until the script has run.</param>
public sealed record SourceSchema(string Name, long PlainSize, int Tables, long? Rows = null, int Events = 0);

/// <summary>The server to restore onto.</summary>
/// <param name="Address">Host and port, or socket.</param>
/// <param name="Server">For display: <c>MariaDB 10.11.6</c>.</param>
/// <param name="Existing">The number of tables and views in each existing schema, by name.</param>
public sealed record MySqlTargetFacts(string Address, string Server, IReadOnlyDictionary<string, int> Existing);
