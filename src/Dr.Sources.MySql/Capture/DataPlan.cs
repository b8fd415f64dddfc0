using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Capture;

/// <summary>Rows of one table that go into one artifact.</summary>
/// <param name="Where">The row filter; null for all rows.</param>
/// <param name="Size">Bytes, as estimated.</param>
internal sealed record PlannedPart(TableModel Table, string? Where, long Size);

/// <summary>Assigns rows to artifacts: large tables are split into ranges, and small ones are grouped.</summary>
internal sealed class DataPlan(Snapshot snapshot, MySqlCaptureOptions options)
{
    private const int MaxArtifacts = 1_000;

    // Each table costs a query and a statement, so 3,000 empty tables are still worth several connections.
    private const int MaxTables = 250;

    /// <returns>Each artifact's parts. Non-transactional tables come first because they block writers; each kind is sorted largest first.</returns>
    public async Task<IReadOnlyList<IReadOnlyList<PlannedPart>>> MakeAsync(
        SchemaModel schema,
        CancellationToken cancellationToken
    )
    {
        var tables = schema
            .Tables.Where(table => table.HoldsRows)
            .OrderBy(table => table.Transactional)
            .ThenByDescending(table => table.DataLength)
            .ToList();
        var size = Math.Max(options.ChunkSize, tables.Sum(table => table.DataLength) / MaxArtifacts);
        var artifacts = new List<IReadOnlyList<PlannedPart>>();
        var together = new List<PlannedPart>();
        foreach (var table in tables)
        {
            if (table.Key is not null && table.DataLength > size)
            {
                artifacts.AddRange(await CutAsync(schema.Name, table, size, cancellationToken));
                continue;
            }

            if (
                together.Count >= MaxTables
                || together.Sum(part => part.Size) + table.DataLength > size
                || together.Exists(part => part.Table.Transactional != table.Transactional)
            )
            {
                artifacts.Add(together);
                together = [];
            }

            together.Add(new PlannedPart(table, null, table.DataLength));
        }

        artifacts.Add(together);
        return [.. artifacts.Where(parts => parts.Count > 0)];
    }

    private async Task<IEnumerable<PlannedPart[]>> CutAsync(
        string schema,
        TableModel table,
        long size,
        CancellationToken cancellationToken
    )
    {
        var rows = Math.Max(1, (long)(table.EstimatedRows * ((double)size / table.DataLength)));
        var ranges = await snapshot.ReadAsync(
            table.Transactional,
            session => new ChunkCutter(session, schema).CutAsync(table, rows, cancellationToken),
            cancellationToken
        );
        var each = table.DataLength / ranges.Count;
        return ranges.Select(range => new[] { new PlannedPart(table, range.Where, each) });
    }
}
