using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Dumps;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql.Recovery;

/// <summary>Reads the facts about a database before it is loaded, from a point's metadata or by scanning a dump.</summary>
internal static class RecordedDatabase
{
    /// <exception cref="DrException">It cannot be read, or holds no database.</exception>
    public static Task<MySqlSourceFacts> FactsAsync(RestoreSource source, CancellationToken cancellationToken) =>
        source switch
        {
            RestoreSource.FromPoint point => OfPointAsync(point, cancellationToken),
            RestoreSource.FromDump dump => DumpFile.ReadAsync(dump.Path, $"{dump.Origin}", cancellationToken),
            _ => throw new InvalidOperationException($"{source.Origin} holds no database"),
        };

    private static async Task<MySqlSourceFacts> OfPointAsync(
        RestoreSource.FromPoint source,
        CancellationToken cancellationToken
    )
    {
        var manifest = source.Point.Manifest;
        var facts = MySqlFacts.Of(manifest)!;
        var scripts = new PointScripts(source);
        var contents = await scripts.ContentsAsync(cancellationToken);
        var sizes = await scripts.SizesAsync(cancellationToken);
        var nameCase = facts.Settings.GetValueOrDefault("lower_case_table_names");
        return new MySqlSourceFacts(
            [.. contents.Schemas.Select(schema => Schema(schema, sizes))],
            ServerFlavour.Parse(facts.ServerVersion, facts.Flavour).ToString(),
            facts.SnapshotAt,
            facts.LargestStatement,
            int.TryParse(nameCase, out var number) ? number : null
        );
    }

    private static SourceSchema Schema(MySqlSchemaFacts schema, IReadOnlyDictionary<ArtifactName, long> sizes) =>
        new(
            schema.Name,
            PointScripts.Of(schema).Sum(name => sizes[name]),
            schema.Tables.Count,
            schema.Tables.Sum(table => table.Content.Rows),
            schema.Events.Count
        );
}
