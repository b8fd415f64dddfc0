using Dr.Capture;
using Dr.Findings;
using Dr.Manifests;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Capture;

/// <summary>What is known before the first row is read.</summary>
internal sealed record CaptureView(
    MySqlConnectionOptions Connection,
    ServerSurvey Survey,
    IReadOnlyList<SchemaModel> Schemas,
    Snapshot Snapshot,
    DateTimeOffset StartedAt
)
{
    public string Endpoint => Connection.Endpoint;

    /// <exception cref="Errors.SourceUnavailableException">A definition has changed since it was first read.</exception>
    public async Task RefuseChangesAsync(CancellationToken cancellationToken)
    {
        foreach (var schema in Schemas)
        {
            var now = await Snapshot.AskAsync(
                control => new SchemaReader(control) { TriesViews = false }.ReadAsync(schema.Name, cancellationToken),
                cancellationToken
            );
            DefinitionWatch.RefuseChanges(schema, now, Endpoint);
        }
    }
}

/// <summary>One server while it is being captured. Holds the snapshot's connections, and on a Galera node its desync.</summary>
internal sealed class MySqlCapture : ICapture
{
    private readonly CaptureView _view;
    private readonly MySqlCaptureOptions _options;
    private readonly TimeProvider _clock;
    private readonly IReadOnlyList<SchemaArtifactSet> _sets;

    private MySqlCapture(
        CaptureView view,
        MySqlCaptureOptions options,
        TimeProvider clock,
        IReadOnlyList<SchemaArtifactSet> sets
    )
    {
        (_view, _options, _clock, _sets) = (view, options, clock, sets);
        Artifacts =
        [
            .. sets.SelectMany(set => set.All)
                .OrderByDescending(artifact => artifact is DataArtifact { IsAwaited: true }),
        ];
    }

    public IReadOnlyList<IArtifactCapture> Artifacts { get; }

    public int Parallelism => _view.Snapshot.Connections;

    public Finding? UnfinishedRestore =>
        _view.Schemas.FirstOrDefault(schema => schema.UnfinishedRun is not null) is { } schema
            ? ModelFindings.Unfinished(schema.Name, schema.UnfinishedRun!)
            : null;

    public static async Task<MySqlCapture> BeginAsync(
        CaptureView view,
        MySqlCaptureOptions options,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var sets = new List<SchemaArtifactSet>();
        foreach (var schema in view.Schemas)
        {
            sets.Add(await SchemaArtifactSet.PlanAsync(view.Snapshot, schema, options, cancellationToken));
        }

        return new MySqlCapture(view, options, clock, sets);
    }

    public async Task<SourceReport> EndAsync(CancellationToken cancellationToken)
    {
        await _view.RefuseChangesAsync(cancellationToken);
        await _view.Snapshot.EndAsync(cancellationToken);
        var contents = new MySqlContents([.. _sets.Select(set => set.Facts())]);
        var largest = _sets.Max(set => set.LargestStatement);
        return new SourceReport(
            CapturedFacts.Of(_view, contents, largest, _clock.GetUtcNow()).ToJson(),
            [.. Findings(contents)],
            [.. _view.Schemas.SelectMany(ModelFindings.LeftOut), Accounts],
            contents.ToJson()
        );
    }

    public ValueTask DisposeAsync() => _view.Snapshot.DisposeAsync();

    private static LeftOut Accounts { get; } =
        new("mysql.accounts", "accounts and their privileges belong to the server, not to a schema");

    private IEnumerable<Finding> Findings(MySqlContents contents) =>
        [
            .. SurveyFindings.Of(_view.Survey, _options, _view.Connection),
            .. _view.Snapshot.Findings,
            .. _view.Schemas.SelectMany(schema => ModelFindings.Of(schema, _options.ChunkSize)),
            .. ModelFindings.Of(contents),
        ];
}
