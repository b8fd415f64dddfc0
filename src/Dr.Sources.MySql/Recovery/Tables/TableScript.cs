using System.Text;
using Dr.Errors;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Format.Scripts;
using Dr.Sources.MySql.Recovery.Definitions;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>The statements of one table, taken from the scripts of its schema.</summary>
/// <param name="Create">Without foreign keys, and possibly without secondary indexes.</param>
/// <param name="Indexes">ALTER TABLE statements.</param>
/// <param name="ForeignKeys">One ALTER TABLE statement; null if the table has no foreign key.</param>
internal sealed record TableScript(
    string Create,
    IReadOnlyList<string> Indexes,
    string? ForeignKeys,
    IReadOnlyList<TriggerScript> Triggers
)
{
    private const long LargestStatement = int.MaxValue;

    /// <summary>Reads one statement of rows. The bytes are valid during the call only.</summary>
    public delegate void InsertVisitor(string table, ReadOnlySpan<byte> statement);

    /// <exception cref="IntegrityException">The scripts are not those that were captured.</exception>
    public static async Task<TableScript> ReadAsync(
        PointScripts scripts,
        MySqlSchemaFacts schema,
        string table,
        CancellationToken cancellationToken
    )
    {
        var structure = await scripts.DefinitionsAsync(schema.Structure, cancellationToken);
        var later = schema.Indexes is { } name
            ? (await scripts.DefinitionsAsync(name, cancellationToken)).Statements
            : [];
        var own = later
            .Where(statement =>
                statement.Text.StartsWith($"{DefinitionStatement.Of(table)}\n", StringComparison.Ordinal)
            )
            .ToList();
        return new TableScript(
            structure.Statements.First(statement => TableText.Of(statement.Text)?.Name == table).Text,
            [.. own.Where(statement => !statement.MakesForeignKeys).Select(statement => statement.Text)],
            own.Find(statement => statement.MakesForeignKeys)?.Text,
            await TriggersAsync(scripts, schema, table, cancellationToken)
        );
    }

    /// <summary>The artifacts that have rows of a table.</summary>
    public static IEnumerable<MySqlDataFacts> DataOf(MySqlSchemaFacts schema, string table) =>
        schema.Data.Where(data => data.Parts.Any(part => part.Table == table && part.Content.Rows > 0));

    /// <summary>How each INSERT into a table begins.</summary>
    public static byte[] InsertHead(string table) => Encoding.UTF8.GetBytes($"INSERT INTO {Sql.Name(table)} (");

    /// <summary>Visits the INSERT statements of an artifact, which is verified only when this returns.</summary>
    public static Task VisitRowsAsync(
        PointScripts scripts,
        MySqlDataFacts data,
        InsertVisitor visitor,
        CancellationToken cancellationToken
    ) =>
        scripts.StreamAsync(
            data.Name,
            async (script, stop) =>
            {
                var heads = data.Parts.Select(part => (part.Table, Head: InsertHead(part.Table))).ToList();
                using var reader = new SqlScriptReader(script, LargestStatement);
                while (await reader.ReadAsync(stop))
                {
                    if (heads.Find(head => reader.Statement.Span.StartsWith(head.Head)).Table is { } table)
                    {
                        visitor(table, reader.Statement.Span);
                    }
                }
            },
            cancellationToken
        );

    /// <summary>Writes the rows of a table in one artifact as INSERT statements into another table.</summary>
    /// <inheritdoc cref="VisitRowsAsync"/>
    public static Task CopyRowsAsync(
        PointScripts scripts,
        MySqlDataFacts data,
        (string From, string To) tables,
        Stream output,
        CancellationToken cancellationToken
    )
    {
        var skipped = InsertHead(tables.From).Length;
        var head = InsertHead(tables.To);
        return VisitRowsAsync(
            scripts,
            data,
            (table, statement) =>
            {
                if (table == tables.From)
                {
                    output.Write(head);
                    output.Write(statement[skipped..]);
                    output.Write(";\n"u8);
                }
            },
            cancellationToken
        );
    }

    // The code script ends with the triggers, in the order of the facts. Each follows the settings that it was created under.
    private static async Task<IReadOnlyList<TriggerScript>> TriggersAsync(
        PointScripts scripts,
        MySqlSchemaFacts schema,
        string table,
        CancellationToken cancellationToken
    )
    {
        if (schema.Code is not { } code || !schema.Triggers.Any(trigger => trigger.Table == table))
        {
            return [];
        }

        var created = new List<(string Settings, string Create)>();
        await scripts.StreamAsync(
            code,
            async (script, stop) =>
            {
                using var reader = new SqlScriptReader(script, LargestStatement);
                var settings = "";
                while (await reader.ReadAsync(stop))
                {
                    var text = Encoding.UTF8.GetString(reader.Statement.Span);
                    if (TriggerScript.QuotingOf(text) is { } quoting)
                    {
                        (settings, reader.Quoting) = (text, quoting);
                    }
                    else if (text.StartsWith("CREATE", StringComparison.OrdinalIgnoreCase))
                    {
                        created.Add((settings, text));
                    }
                }
            },
            cancellationToken
        );
        return
        [
            .. schema
                .Triggers.Zip(created.TakeLast(schema.Triggers.Count))
                .Where(pair => pair.First.Table == table)
                .Select(pair => new TriggerScript(pair.First.Name, pair.Second.Settings, pair.Second.Create)),
        ];
    }
}
