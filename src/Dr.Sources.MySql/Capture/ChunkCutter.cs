using System.Globalization;
using System.Numerics;
using System.Text;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Rows;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Capture;

/// <summary>Splits a table into key ranges with similar row counts. Every row is in exactly one range.</summary>
internal sealed class ChunkCutter(MySqlSession session, string schema)
{
    // A range within this factor of the target size is not split further: the estimates are no more accurate.
    private const double Enough = 1.3;

    // Far more than 1,000 chunks need. Locks may be held meanwhile, so the remainder is left unsplit.
    private const int MaxCuts = 10_000;

    /// <param name="table">Must have a key.</param>
    /// <param name="rows">Target row count per range.</param>
    public async Task<IReadOnlyList<KeyRange>> CutAsync(
        TableModel table,
        long rows,
        CancellationToken cancellationToken
    )
    {
        var key = table.Key!;
        var cuts = key.Columns is [{ Type: KeyType.Integer } only]
            ? await BetweenAsync(table, only.Name, rows, cancellationToken)
            : await AlongAsync(table, key, rows, cancellationToken);
        var bounds = cuts.Prepend(null).Append(null).ToList();
        return [.. bounds.Zip(bounds.Skip(1), (after, upTo) => new KeyRange(key, after, upTo))];
    }

    // Integer keys are bisected using the server's estimates, which locate even sparse rows without reading them.
    private async Task<IReadOnlyList<IReadOnlyList<byte[]>?>> BetweenAsync(
        TableModel table,
        string column,
        long rows,
        CancellationToken cancellationToken
    )
    {
        var name = Sql.Name(schema, table.Name);
        var ends = await session.FirstAsync(
            $"SELECT CAST(MIN({Sql.Name(column)}) AS CHAR) AS low, CAST(MAX({Sql.Name(column)}) AS CHAR) AS high FROM {name}",
            $"read the key range of {name}",
            cancellationToken
        );
        if (ends?["low"] is not { } low || ends["high"] is not { } high)
        {
            return [];
        }

        var all = new Span(Number(low) - 1, Number(high));
        var leaves = await SplitAsync(table, column, rows, all, cancellationToken);
        return
        [
            .. Merged(Scaled(leaves, table.EstimatedRows), rows)
                .Select(IReadOnlyList<byte[]>? (cut) => [Encoding.ASCII.GetBytes($"{cut}")]),
        ];
    }

    private async Task<IReadOnlyList<Leaf>> SplitAsync(
        TableModel table,
        string column,
        long rows,
        Span all,
        CancellationToken cancellationToken
    )
    {
        var leaves = new List<Leaf>();
        var spans = new Queue<Span>([all]);
        var cuts = 0;
        while (spans.TryDequeue(out var span))
        {
            var estimate = await EstimateAsync(table, column, span, cancellationToken);
            if (estimate <= rows * Enough || span.UpTo - span.After <= 1 || cuts == MaxCuts)
            {
                leaves.Add(new Leaf(span.UpTo, estimate));
                continue;
            }

            cuts++;
            var middle = span.After + ((span.UpTo - span.After) / 2);
            spans.Enqueue(span with { UpTo = middle });
            spans.Enqueue(span with { After = middle });
        }

        return [.. leaves.OrderBy(leaf => leaf.UpTo)];
    }

    private async Task<long> EstimateAsync(TableModel table, string key, Span span, CancellationToken cancellationToken)
    {
        var name = Sql.Name(schema, table.Name);
        var column = Sql.Name(key);
        var row = await session.FirstAsync(
            // The default EXPLAIN format may have no rows column. Not FORCE INDEX: with it, MySQL 9 skips index dives and estimates one row.
            $"EXPLAIN FORMAT=TRADITIONAL SELECT {column} FROM {name} USE INDEX ({Sql.Name(table.Key!.Index)}) "
                + $"WHERE {column} > {span.After} AND {column} <= {span.UpTo}",
            $"estimate the rows of {name}",
            cancellationToken
        );
        // InnoDB caps an estimate at half the table, so half may mean all. It never estimates less than one row.
        var all = table.EstimatedRows;
        return row?.Number("rows") is { } rows && rows < Math.Max(2, all / 2) ? rows : all;
    }

    // Small ranges are all overestimated by about the same factor: the estimates show the distribution, not the count.
    private static List<(BigInteger UpTo, double Rows)> Scaled(IReadOnlyList<Leaf> leaves, long all)
    {
        var factor = Math.Min(1, all / (double)Math.Max(1, leaves.Sum(leaf => leaf.Rows)));
        return [.. leaves.Select(leaf => (leaf.UpTo, leaf.Rows * factor))];
    }

    private static IEnumerable<BigInteger> Merged(List<(BigInteger UpTo, double Rows)> leaves, long rows)
    {
        double held = 0;
        for (var index = 0; index < leaves.Count - 1; index++)
        {
            held += leaves[index].Rows;
            if (held + leaves[index + 1].Rows > rows * Enough)
            {
                held = 0;
                yield return leaves[index].UpTo;
            }
        }
    }

    // Other keys cannot be bisected: scan the index once and record every nth key.
    private async Task<IReadOnlyList<IReadOnlyList<byte[]>?>> AlongAsync(
        TableModel table,
        TableKey key,
        long rows,
        CancellationToken cancellationToken
    )
    {
        var columns = key.Names.Select(name => table.Columns.First(column => column.Facts.Name == name)).ToList();
        var cuts = new List<IReadOnlyList<byte[]>?>();
        IReadOnlyList<byte[]>? after = null;
        while (cuts.Count < MaxCuts)
        {
            var where = new KeyRange(key, after, null).Where;
            var query = new RowQuery(schema, table.Name, columns, where, key, Skip: rows - 1);
            after = await DedicatedThread.RunAsync(() => First(query, cancellationToken));
            if (after is null)
            {
                break;
            }

            cuts.Add(after);
        }

        return cuts;
    }

    private IReadOnlyList<byte[]>? First(RowQuery query, CancellationToken cancellationToken)
    {
        using var stream = new RowStream(session, query, cancellationToken);
        var row = new RowBuffer();
        return stream.Read(row) ? [.. Enumerable.Range(0, row.Count).Select(index => row[index].ToArray())] : null;
    }

    private static BigInteger Number(string text) => BigInteger.Parse(text, CultureInfo.InvariantCulture);

    private sealed record Span(BigInteger After, BigInteger UpTo);

    private sealed record Leaf(BigInteger UpTo, long Rows);
}
