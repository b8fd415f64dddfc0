namespace Dr.Sources.Volumes.Engines.PostgreSql.Wal;

/// <summary>The names of a database's columns. The catalog keeps the row of a dropped column, but not its name. Pure.</summary>
internal sealed class KnownColumns
{
    public const uint AttributeTable = 1249;

    /// <summary>For the table <c>c</c>: the number of each column with its name in hex, or with the transaction that has dropped it.</summary>
    /// <remarks>It leaves out the names in partitions, of which there may be thousands.</remarks>
    public const string Query = """
        SELECT string_agg(attnum || CASE WHEN attisdropped THEN '-' || a.xmin ELSE ':' || encode(textsend(quote_ident(attname)), 'hex') END, ' ')
        FROM pg_attribute a WHERE attrelid = c.oid AND attnum > 0 AND (attisdropped OR NOT c.relispartition)
        """;

    private readonly List<(uint Transaction, KnownTable Table, int Number)> _dropped = [];

    /// <summary>By the OID of their table, and by their number.</summary>
    public Dictionary<uint, Dictionary<int, string>> Names { get; init; } = [];

    /// <summary>Replaces what it knows by the output of <see cref="Query"/> for all tables.</summary>
    public void Take(List<(KnownTable Table, string Columns)> tables)
    {
        _dropped.Clear();
        Names.Keys.Except(tables.Select(pair => pair.Table.Id)).ToList().ForEach(id => Names.Remove(id));
        foreach (var (table, columns) in tables)
        {
            Names.TryAdd(table.Id, []);
            foreach (var column in columns.Split(' '))
            {
                if (column.Split(':') is [var number, var name])
                {
                    Names[table.Id][int.Parse(number, null)] = TableCatalog.Text(name);
                }
                else if (column.Split('-') is [var dropped, var transaction])
                {
                    _dropped.Add((uint.Parse(transaction, null), table, int.Parse(dropped, null)));
                }
            }
        }
    }

    /// <param name="transactions">One transaction and its subtransactions.</param>
    public IEnumerable<(KnownTable Table, string Column)> DroppedBy(IReadOnlyList<uint> transactions) =>
        from column in _dropped
        where transactions.Contains(column.Transaction)
        select (column.Table, Names[column.Table.Id].GetValueOrDefault(column.Number, $"(number {column.Number})"));
}
