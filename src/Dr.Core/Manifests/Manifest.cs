using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Json;

namespace Dr.Manifests;

/// <summary>
/// The signed list of a point's artifacts: its existence is the commit. What restore needs to know that nothing is missing.
/// </summary>
/// <remarks>docs/design/recovery-point-format.md has every field. Holds nothing that only the holder of an identity may know.</remarks>
public sealed record Manifest
{
    public const string FormatName = "dr-recovery-point";

    public string Format { get; init; } = FormatName;

    public string Version { get; init; } = "1.0";

    public required RecoveryPointId Id { get; init; }

    public required ClusterName Cluster { get; init; }

    public required DateTimeOffset StartedAt { get; init; }

    public required DateTimeOffset CompletedAt { get; init; }

    public required CreatedBy CreatedBy { get; init; }

    /// <summary>Key id of the signer; trust comes from the reader's own list only.</summary>
    public required string SignedBy { get; init; }

    public required IReadOnlyList<ArtifactEntry> Artifacts { get; init; }

    public required ArtifactEntry Contents { get; init; }

    /// <summary>By source name: what it recorded.</summary>
    public required JsonObject Sources { get; init; }

    public required BackupPolicy Policy { get; init; }

    public required IReadOnlyList<LeftOut> LeftOut { get; init; }

    public required IReadOnlyList<Finding> Findings { get; init; }

    /// <summary>For each source that shrank, failed or is no longer captured; null if there is none.</summary>
    public IReadOnlyList<LastGoodState>? LastGood { get; init; }

    /// <summary>The sources whose present state the user accepted, so that older points are no longer compared; null if there is none.</summary>
    public IReadOnlyList<string>? Accepted { get; init; }

    /// <summary>The clusters that have had this name, oldest first; null in a point of an earlier release.</summary>
    public IReadOnlyList<ClusterLife>? Lives { get; init; }

    /// <inheritdoc cref="ClusterLife.Uid"/>
    public string? ClusterUid() =>
        Sources.Select(source => SourceFacts.ClusterUid(source.Value)).FirstOrDefault(uid => uid is not null);

    /// <summary>Whether one of its findings is about the data of applications, and so says nothing about the control plane.</summary>
    public bool IsOfApplications(Finding finding)
    {
        var source = finding.Code == Codes.Point.Shrunk ? finding.Subject : finding.Code.Split('.')[0];
        return SourceFacts.IsOfApplications(Sources[source]);
    }

    /// <summary>Whether the capture had warnings. The point can still be restored.</summary>
    public bool IsDegraded() => Findings.Any(finding => finding.IsDegrading);

    /// <summary>It was committed while a source was still being captured. A point with that data follows, and is proven in its place.</summary>
    public bool IsInterim() =>
        Sources.Any(source => (source.Value as JsonObject)?["isInterim"]?.GetValueKind() == JsonValueKind.True);

    /// <summary>Every sealed object of the point: the artifacts, then the contents.</summary>
    public IEnumerable<ArtifactEntry> Objects() => Artifacts.Append(Contents);

    /// <exception cref="Errors.DrException">See <see cref="DocumentFormat.Parse{T}"/>.</exception>
    public static Manifest Parse(ReadOnlySpan<byte> bytes, string what) =>
        DocumentFormat.Parse<Manifest>(bytes, FormatName, what);
}
