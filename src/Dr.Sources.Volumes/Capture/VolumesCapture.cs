using System.Text;
using Dr.Capture;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Capture;

/// <summary>The volumes as a point records them.</summary>
/// <param name="password">Null if the point has no snapshot.</param>
internal sealed class VolumesCapture(SourceReport report, string? password) : ICapture
{
    public IReadOnlyList<IArtifactCapture> Artifacts { get; } =
        password is null
            ? []
            : [new DocumentCapture(VolumesFacts.PasswordArtifact, Encoding.ASCII.GetBytes($"{password}\n"))];

    public int Parallelism => 1;

    public Task<SourceReport> EndAsync(CancellationToken cancellationToken) => Task.FromResult(report);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
