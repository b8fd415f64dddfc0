using System.Collections.Concurrent;
using Dr.Findings;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Recovery.Loading;
using Dr.Sources.MySql.Rows;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Verifying;

/// <summary>Reads every row of a restored schema, several tables at once: digests, orphans, CHECK TABLE.</summary>
/// <param name="model">The schema as the server describes it now.</param>
/// <param name="facts">The captured facts. If null, rows are only counted.</param>
internal sealed class SchemaExamination(TargetServer server, SchemaModel model, MySqlSchemaFacts? facts)
{
    // Checking a table this small takes less time than the round trip.
    private const long SmallTable = 1 << 20;
    private const int SmallTablesAtOnce = 50;
    private readonly Dictionary<string, TableModel> _tables = model.Tables.ToDictionary(table => table.Name);
    private readonly ILookup<string, MySqlPartFacts> _parts = (facts?.Data ?? [])
        .SelectMany(data => data.Parts)
        .ToLookup(part => part.Table);
    private readonly ConcurrentDictionary<string, TableDigest> _contents = new(StringComparer.Ordinal);
    private readonly ConcurrentBag<Finding> _findings = [];
    private long _orphans;
    private int _sound;

    private delegate Task Inspect(MySqlSession session, CancellationToken cancellationToken);

    public async Task<(SchemaObservation Seen, IReadOnlyList<Finding> Findings)> RunAsync(
        int connections,
        CancellationToken cancellationToken
    )
    {
        await using var sessions = new ConnectionPool(server);
        var parallel = new ParallelOptions
        {
            MaxDegreeOfParallelism = connections,
            CancellationToken = cancellationToken,
        };
        // All reads of a table are adjacent, so they share its pages even if the schema does not fit in the buffer pool.
        var work = Groups()
            .SelectMany(tables =>
                (Inspect[])[Checking(tables), .. tables.SelectMany(Contents), .. tables.SelectMany(ForeignKeys)]
            );
        await Parallel.ForEachAsync(
            work,
            parallel,
            async (inspection, stop) => await sessions.UseAsync(model.Name, session => inspection(session, stop), stop)
        );
        return (Observation(), [.. Differences(), .. _findings]);
    }

    private SchemaObservation Observation() =>
        new(
            model,
            _contents.Values.Sum(content => content.Rows),
            facts?.Tables.Count(table => _contents.GetValueOrDefault(table.Name) == table.Content && Has(table.Name)),
            model.Tables.Sum(table => table.ForeignKeys.Count),
            _orphans,
            _sound
        );

    private bool Has(string table) => _tables.ContainsKey(table);

    private IEnumerable<Inspect> Contents(TableModel table) =>
        facts is null
            ? [Counting(table)]
            : _parts[table.Name]
                .Select(part => Digesting(part, facts.Tables.Single(captured => captured.Name == part.Table)));

    private Inspect Digesting(MySqlPartFacts part, MySqlTableFacts table) =>
        async (session, stop) =>
        {
            var rules = TableColumns.InOrderOf(table.Columns, _tables[table.Name].Columns, table.Name);
            var query = new RowQuery(model.Name, table.Name, rules, part.Where);
            Add(table.Name, await TableDigests.ComputeAsync(session, query, stop));
        };

    private Inspect Counting(TableModel table) =>
        async (session, stop) =>
        {
            var name = Sql.Name(model.Name, table.Name);
            var row = await session.FirstAsync($"SELECT COUNT(*) AS n FROM {name}", $"count the rows of {name}", stop);
            Add(table.Name, new TableDigest(row!.Number("n") ?? 0, 0));
        };

    private void Add(string table, TableDigest content) =>
        _contents.AddOrUpdate(table, content, (_, sum) => sum + content);

    private IEnumerable<Inspect> ForeignKeys(TableModel table) =>
        from key in table.ForeignKeys
        select (Inspect)(
            async (session, stop) =>
            {
                if (await new OrphanCheck(model.Name, table.Name, key).FindAsync(session, stop) is { } orphans)
                {
                    Interlocked.Add(ref _orphans, orphans.Count);
                    _findings.Add(orphans.Finding);
                }
            }
        );

    // One server thread checks each table, so the largest would run alone at the end if it started last.
    private IEnumerable<TableModel[]> Groups()
    {
        var bySize = model
            .Tables.OrderByDescending(table => table.DataLength)
            .ToLookup(table => table.DataLength > SmallTable);
        return bySize[true].Chunk(1).Concat(bySize[false].Chunk(SmallTablesAtOnce));
    }

    private Inspect Checking(TableModel[] tables) => (session, stop) => CheckAsync(tables, session, stop);

    private async Task CheckAsync(
        IReadOnlyList<TableModel> tables,
        MySqlSession session,
        CancellationToken cancellationToken
    )
    {
        var names = tables.Select(table => Sql.Name(model.Name, table.Name)).ToList();
        var answers = await session.AnswersAsync(
            [.. names.Select(name => $"CHECK TABLE {name}")],
            index => $"check {names[index]}",
            cancellationToken
        );
        foreach (var (table, answer) in tables.Zip(answers))
        {
            Evaluate(table, answer);
        }
    }

    private void Evaluate(TableModel table, IReadOnlyList<SqlRow> rows)
    {
        var last = rows[^1];
        if (last.Text("Msg_text") is "OK" or "Table is already up to date" || last.Text("Msg_type") == "note")
        {
            Interlocked.Increment(ref _sound);
            return;
        }

        _findings.Add(
            new Finding(
                Severity.Critical,
                Codes.Mysql.TableDamaged,
                $"{model.Name}.{table.Name}",
                $"CHECK TABLE says: {string.Join("; ", rows.Select(row => row.Text("Msg_text")))}",
                "do not use this database; check the server's disk and memory, then restore again"
            )
            {
                IsDamage = true,
            }
        );
    }

    private IEnumerable<Finding> Differences() =>
        (facts?.Tables ?? [])
            .Where(table => Has(table.Name) && _contents.GetValueOrDefault(table.Name) != table.Content)
            .Select(table => new Finding(
                Severity.Critical,
                Codes.Mysql.RowsDiffer,
                $"{model.Name}.{table.Name}",
                $"has {_contents.GetValueOrDefault(table.Name).Rows} rows whose digest differs from that of the {table.Content.Rows} captured rows"
                    + Unkept(table.Name),
                "do not use this database; make sure that no other client writes to it, then restore again"
            )
            {
                IsDamage = true,
            });

    private string Unkept(string table)
    {
        var unkept = facts!
            .Data.SelectMany(data => data.Parts)
            .Where(part => part.Table == table)
            .SelectMany(part => part.Unkept ?? [])
            .GroupBy(column => column.Column, column => column.Rows)
            .Select(column => $"{column.Sum()} in {Sql.Name(column.Key)}")
            .ToList();
        return unkept.Count == 0
            ? ""
            : $"; the backup reported documents with values that no statement can recreate: {string.Join(", ", unkept)}";
    }
}

/// <summary>The result of verifying one schema.</summary>
/// <param name="Equal">Tables with the captured digest; null if no digests were recorded.</param>
/// <param name="Sound">Tables that pass CHECK TABLE.</param>
internal sealed record SchemaObservation(
    SchemaModel Model,
    long Rows,
    int? Equal,
    int ForeignKeys,
    long Orphans,
    int Sound
);
