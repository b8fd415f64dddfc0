using System.Text;
using Dr.Capture;
using Dr.Manifests;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Capture;

/// <summary>The result of copying the volumes, as a point records it.</summary>
/// <param name="password">Null if the point has no snapshot.</param>
internal sealed class VolumesCapture(
    ClusterName cluster,
    VolumeSurvey survey,
    IReadOnlyList<CopyResult> results,
    string? password
) : ICapture
{
    public IReadOnlyList<IArtifactCapture> Artifacts { get; } =
        password is null
            ? []
            : [new DocumentCapture(VolumesFacts.PasswordArtifact, Encoding.ASCII.GetBytes($"{password}\n"))];

    public int Parallelism => 1;

    /// <inheritdoc cref="VolumesFacts.ReplacedAt"/>
    public DateTimeOffset? ReplacedAt { get; init; }

    public Task<SourceReport> EndAsync(CancellationToken cancellationToken)
    {
        var facts = new VolumesFacts(
            [.. results.Select(result => result.Snapshot).OfType<VolumeSnapshot>()],
            survey.NotProtected,
            password is null ? null : ResticPassword.IdOf(password)
        )
        {
            ReplacedAt = ReplacedAt ?? survey.Earlier.ReplacedAt,
            Unaccepted = results.Select(result => result.Unaccepted).OfType<VolumeSnapshot>().ToList() is [_, ..] found
                ? found
                : null,
        };
        var unused = results
            .Where(result => result.IsUnused || result.IsRemoved)
            .Select(result => new LeftOut(
                $"volumes/{result.Wanted.Volume.Name}",
                result.IsUnused ? "no claim has used it yet"
                    : result.Wanted.Volume.MountedType is not null ? "it is released, so no pod can mount it"
                    : "it is released, and its directory or node is gone"
            ));
        return Task.FromResult(
            new SourceReport(
                SourceFacts.ToJson(facts),
                [.. results.SelectMany(result => result.Findings(cluster)), .. survey.Findings],
                [.. survey.LeftOut, .. unused]
            )
        );
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
