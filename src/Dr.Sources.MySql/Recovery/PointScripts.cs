using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Segments;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Recovery.Definitions;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery;

/// <summary>Opens a point's scripts and their encrypted metadata.</summary>
internal sealed class PointScripts(RestoreSource.FromPoint source)
{
    private Contents? _contents;

    /// <summary>The changes after the point; null if none are replayed.</summary>
    public ChangeReplay? Replay => source.Replays.GetValueOrDefault(MySqlFacts.SourceName);

    /// <summary>The server that was captured.</summary>
    public ServerFlavour Flavour => ServerFlavour.Parse(Facts.ServerVersion, Facts.Flavour);

    public MySqlFacts Facts =>
        MySqlFacts.Of(source.Point.Manifest)
        ?? throw new IntegrityException(
            $"the manifest of {source.Point.Id} has no database section",
            "restore from another point, and report this"
        );

    /// <exception cref="IntegrityException">The contents lack the database that the manifest lists.</exception>
    public async Task<MySqlContents> ContentsAsync(CancellationToken cancellationToken)
    {
        var contents =
            MySqlContents.Of(await SealedAsync(cancellationToken))
            ?? throw new IntegrityException(
                $"the contents of {source.Point.Id} have no database section",
                "restore from another point, and report this"
            );
        return new MySqlContents([.. contents.Schemas.Select(WithoutJournal)]);
    }

    public async Task<MySqlSchemaFacts> SchemaAsync(string name, CancellationToken cancellationToken) =>
        (await ContentsAsync(cancellationToken)).Schemas.Single(schema => schema.Name == name);

    /// <summary>The scripts of a schema, in the order in which they are run.</summary>
    public static IReadOnlyList<ArtifactName> Of(MySqlSchemaFacts schema) =>
        [
            schema.Structure,
            .. schema.Data.Select(data => data.Name),
            .. new[] { schema.Indexes, schema.Code, schema.EventCode }.OfType<ArtifactName>(),
        ];

    /// <summary>Plain bytes of each artifact, by name.</summary>
    public async Task<IReadOnlyDictionary<ArtifactName, long>> SizesAsync(CancellationToken cancellationToken) =>
        (await SealedAsync(cancellationToken)).Artifacts.ToDictionary(entry => entry.Name, entry => entry.PlainSize);

    /// <summary>Streams a script, which is verified only when this returns. If it throws, the caller must undo the script's effects.</summary>
    /// <exception cref="IntegrityException">The bytes are not those that were captured.</exception>
    public async Task StreamAsync(
        ArtifactName name,
        Func<Stream, CancellationToken, Task> consume,
        CancellationToken cancellationToken
    ) =>
        await source.Reader.OpenArtifactAsync(
            source.Point,
            await SealedAsync(cancellationToken),
            name,
            consume,
            cancellationToken
        );

    /// <summary>A verified DDL script, split into statements.</summary>
    /// <exception cref="IntegrityException">The bytes are not those that were captured.</exception>
    public async Task<DefinitionScript> DefinitionsAsync(ArtifactName name, CancellationToken cancellationToken)
    {
        var script = new DefinitionScript();
        await StreamAsync(name, script.ReadAsync, cancellationToken);
        return script;
    }

    /// <summary>Stages a script in the run's folder and verifies it before use, because DDL cannot be rolled back.</summary>
    /// <inheritdoc cref="StreamAsync"/>
    public async Task StageAsync(
        ArtifactName name,
        string folder,
        Func<Stream, CancellationToken, Task> consume,
        CancellationToken cancellationToken
    )
    {
        var path = Path.Combine(folder, $"{name}".Replace('/', '_'));
        try
        {
            await using (var file = LocalFiles.Create(path))
            {
                await StreamAsync(name, (plain, stop) => plain.CopyToAsync(file, stop), cancellationToken);
            }

            await using var script = File.OpenRead(path);
            await consume(script, cancellationToken);
        }
        finally
        {
            File.Delete(path);
        }
    }

    // Older points of a schema with an unfinished restore contain that run's journal table.
    private static MySqlSchemaFacts WithoutJournal(MySqlSchemaFacts schema) =>
        schema with
        {
            Tables = [.. schema.Tables.Where(table => table.Name != JournalTable.Name)],
            Data =
            [
                .. schema
                    .Data.Select(data =>
                        data with
                        {
                            Parts = [.. data.Parts.Where(part => part.Table != JournalTable.Name)],
                        }
                    )
                    .Where(data => data.Parts.Count > 0),
            ],
        };

    private async Task<Contents> SealedAsync(CancellationToken cancellationToken) =>
        _contents ??= await source.Reader.ReadContentsAsync(source.Point, cancellationToken);
}
