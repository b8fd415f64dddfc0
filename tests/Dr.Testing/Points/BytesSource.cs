using System.Text.Json.Nodes;
using Dr.Capture;
using Dr.Findings;
using Dr.Manifests;
using Dr.Pipelines;
using Dr.Pipelines.Age;

namespace Dr.Testing.Points;

/// <summary>A source with fixed artifacts, for testing the code around a capture rather than the capture itself.</summary>
public sealed class BytesSource(string name, params (string Name, byte[] Content)[] artifacts) : ISource, ICapture
{
    private readonly List<Finding> _findings = [];
    private IReadOnlyList<IArtifactCapture>? _artifacts;

    public string Name => name;

    public IReadOnlyList<IArtifactCapture> Artifacts =>
        _artifacts ??= [.. artifacts.Select(artifact => new Bytes(artifact.Name, artifact.Content, Recipients))];

    /// <summary>The recipients of its artifacts; null uses the recipients of the point.</summary>
    public IReadOnlyList<Recipient>? Recipients { get; init; }

    public int Parallelism { get; init; } = 1;

    public JsonObject Facts { get; init; } = new() { ["revision"] = 42 };

    public JsonObject? SealedFacts { get; init; }

    public LeftOut LeftOut { get; init; } = new("nothing", "a test");

    public BytesSource Finding(Finding finding)
    {
        _findings.Add(finding);
        return this;
    }

    public Task<ICapture> BeginAsync(CancellationToken cancellationToken) => Task.FromResult<ICapture>(this);

    public Task<SourceReport> EndAsync(CancellationToken cancellationToken) =>
        Task.FromResult(new SourceReport(Facts, _findings, [LeftOut], SealedFacts));

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private sealed record Bytes(string Path, byte[] Content, IReadOnlyList<Recipient>? Recipients) : IArtifactCapture
    {
        public ArtifactName Name { get; } = ArtifactName.Parse(Path);

        public bool CanRetry => false;

        public Task WriteAsync(HashedSink sink, CancellationToken cancellationToken) =>
            sink.WriteAsync(Content, cancellationToken).AsTask();
    }
}
