using System.Globalization;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Tables;

/// <summary>The AUTO_INCREMENT counter of a restored table. A lower one would give new rows the ids of discarded ones, and their children.</summary>
internal static class TableCounter
{
    private const ulong MinGap = 1000;

    /// <summary>0 if the table has none, or has not used it.</summary>
    public static ulong Of(string definition) =>
        TableDefinition.Counter().Match(SqlMask.Of(TableText.Of(definition)?.Tail ?? "")) is { Success: true } counter
            ? ulong.Parse(counter.Value.Split('=')[1], CultureInfo.InvariantCulture)
            : 0;

    public static async Task<ulong> ReadAsync(
        MySqlSession session,
        string schema,
        string table,
        CancellationToken cancellationToken
    ) =>
        Of(
            (
                await session.FirstAsync(
                    $"SHOW CREATE TABLE {Sql.Name(schema, table)}",
                    $"read the definition of {table}",
                    cancellationToken
                )
            )!.Values[1]!
        );

    /// <summary>Leaves room for the rows that are inserted until the swap, but at most a tenth of the ids that the column has left. Pure.</summary>
    /// <param name="inserted">How far the live counter has moved since the plan was made.</param>
    public static ulong Next(TableCopy copy, ulong live, ulong inserted)
    {
        var column = copy.Columns.Values.FirstOrDefault(column =>
            SqlMask.Of(column).Contains(" AUTO_INCREMENT", StringComparison.Ordinal)
        );
        var bits = TableText.TypeOf(column ?? "``") switch
        {
            "tinyint" => 8,
            "smallint" => 16,
            "mediumint" => 24,
            "int" => 32,
            _ => 64,
        };
        var max =
            ulong.MaxValue >> (64 - bits + (column?.Contains(" unsigned", StringComparison.Ordinal) == true ? 0 : 1));
        return inserted == 0 || live >= max ? live : live + Math.Min(MinGap + (10 * inserted), (max - live) / 10);
    }
}
