using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Dumps;
using Dr.Sources.MySql.Format;

namespace Dr.Sources.MySql.Recovery.Definitions;

/// <summary>Adapts captured CREATE TABLE statements to the target server.</summary>
internal static class TableTranslation
{
    /// <param name="target">A session on the target server.</param>
    /// <param name="from">The captured server.</param>
    public static async Task<Func<string, string>> OfAsync(
        MySqlSession target,
        ServerFlavour from,
        MySqlSchemaFacts schema,
        CancellationToken cancellationToken
    )
    {
        const string Ask = "SHOW GLOBAL VARIABLES LIKE 'innodb_default_row_format'";
        // Servers without this variable create COMPACT tables.
        var byDefault =
            (await target.FirstAsync(Ask, "read the default row format", cancellationToken))?.Text("Value")
            ?? "compact";
        var isGalera = await GaleraState.ReadAsync(target, cancellationToken) is not null;
        var formats = schema.Tables.ToDictionary(table => table.Name, table => table.RowFormat);
        return definition =>
        {
            var text = FlavourTranslation.Of(PlaceClause.LeaveOut(definition), from, target.Flavour);
            text = CollationClause.Keep(RowFormatClause.Keep(text, formats, byDefault), target.Flavour);
            return isGalera ? SequenceClause.OfGalera(text) : text;
        };
    }
}
