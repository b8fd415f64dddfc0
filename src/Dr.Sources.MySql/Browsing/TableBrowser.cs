using System.Text;
using Dr.Modules.Browsing;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Recovery;
using Dr.Sources.MySql.Recovery.Tables;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Browsing;

/// <summary>The tables of a point, named <c>schema.table</c>.</summary>
internal sealed class TableBrowser(PointScripts scripts) : IPartBrowser
{
    public async Task<List<PointItem>> ListAsync(string prefix, bool withSizes, CancellationToken cancellationToken)
    {
        var items = new List<PointItem>();
        foreach (var schema in (await scripts.ContentsAsync(cancellationToken)).Schemas)
        {
            var tables = schema
                .Tables.Where(table => PointItem.IsBelow($"{schema.Name}.{table.Name}", prefix, '.'))
                .ToList();
            var sizes = withSizes
                ? await MeasureAsync(schema, [.. tables.Select(table => table.Name)], cancellationToken)
                : null;
            items.AddRange(
                from table in tables
                let fingerprint = PointItem.FingerprintOf(
                    Encoding.ASCII.GetBytes($"{table.Content} {table.Definition}")
                )
                select new PointItem($"{schema.Name}.{table.Name}", sizes?.GetValueOrDefault(table.Name), fingerprint)
                {
                    Rows = table.Content.Rows,
                }
            );
        }

        return items;
    }

    // There is neither USE nor DROP TABLE: the user chooses the schema, and an existing table is never replaced by accident.
    public async Task<WrittenItem?> WriteAsync(string name, Stream output, CancellationToken cancellationToken)
    {
        if ((await scripts.ContentsAsync(cancellationToken)).FindTable(name) is not var (schema, table))
        {
            return null;
        }

        var script = await TableScript.ReadAsync(scripts, schema, table.Name, cancellationToken);
        Write(
            $"{SessionHeader.Settings("utf8mb4")}{script.Create};\n{SessionHeader.WithUniqueChecks(SessionHeader.Settings("binary"))}"
        );
        foreach (var data in TableScript.DataOf(schema, table.Name))
        {
            await TableScript.CopyRowsAsync(scripts, data, (table.Name, table.Name), output, cancellationToken);
        }

        Write(SessionHeader.Settings("utf8mb4"));
        Write(
            string.Concat(
                script.Indexes.Append(script.ForeignKeys).OfType<string>().Select(statement => $"{statement};\n")
            )
        );
        Write(string.Concat(script.Triggers));
        // k3s and RKE2 keep every object in this table, Secrets included.
        return new WrittenItem(IsSecret: table.Name == "kine");

        void Write(string text) => output.Write(Encoding.UTF8.GetBytes(text));
    }

    public void Dispose() { }

    // Only an artifact that several small tables share is read. The size of the others is recorded.
    private async Task<Dictionary<string, long>> MeasureAsync(
        MySqlSchemaFacts schema,
        HashSet<string> tables,
        CancellationToken cancellationToken
    )
    {
        var recorded = await scripts.SizesAsync(cancellationToken);
        var sizes = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (
            var data in schema.Data.Where(data =>
                data.Parts.Any(part => part.Content.Rows > 0 && tables.Contains(part.Table))
            )
        )
        {
            if (data.Parts is [var only])
            {
                Add(only.Table, recorded[data.Name]);
            }
            else
            {
                await TableScript.VisitRowsAsync(
                    scripts,
                    data,
                    (table, statement) => Add(table, statement.Length),
                    cancellationToken
                );
            }
        }

        return sizes;

        void Add(string table, long size) => sizes[table] = sizes.GetValueOrDefault(table) + size;
    }
}
