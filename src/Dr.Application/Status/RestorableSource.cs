using Dr.Application.Configuration;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Proofs;
using Dr.Protection;
using Dr.Sources.Volumes.Format;

namespace Dr.Application.Status;

/// <summary>The newest state of one source that the store can restore.</summary>
/// <param name="Moment">Null if no usable point holds the source.</param>
/// <param name="Point">The newest usable point that holds it.</param>
/// <param name="FromChanges">The moment is later than that point, and reached through stored changes.</param>
/// <param name="IsComplete">False if that point holds only a part of the source.</param>
public sealed record RestorableSource(
    string Source,
    DateTimeOffset? Moment,
    RecoveryPointId? Point,
    bool FromChanges,
    bool IsComplete
)
{
    /// <summary>For the configured sources and those of the newest point. Pure.</summary>
    /// <param name="covered">Until when the changes of sources are stored.</param>
    public static IReadOnlyList<RestorableSource> Of(
        ClusterProtection protection,
        IEnumerable<string> configured,
        IReadOnlyList<(string Source, DateTimeOffset Until)> covered,
        PartCatalog parts
    ) =>
        [
            .. from source in parts.InOrder(
                configured.Union([.. protection.Newest?.Point.Sources ?? [], .. protection.Newest?.Point.Missing ?? []])
            )
            let point = protection
                .Past.FirstOrDefault(entry =>
                    entry.For([source]).State != PointState.Suspect && entry.Point.HasUsable(source)
                )
                ?.Point
            let until = covered
                .Where(window =>
                    window.Source == (parts[source].ChangesIn ?? source) && window.Until > point?.StartedAt
                )
                .Max(window => (DateTimeOffset?)window.Until)
            select new RestorableSource(
                source,
                until ?? point?.StartedAt,
                point?.Id,
                until is not null,
                point?.Gaps.Contains(source) == false
            ),
        ];

    /// <summary>What the newest point does not protect, by name. Pure.</summary>
    public static IReadOnlyList<string> NotProtectedIn(ClusterProtection protection) =>
        protection.Newest?.Point is not { } point
            ? []
            :
            [
                .. point.Missing,
                .. point
                    .Manifest.Findings.Where(finding =>
                        PointGaps.IncompleteSource(finding) is not null
                        || finding.Code.EndsWith(".not-protected", StringComparison.Ordinal)
                    )
                    .Select(finding => $"{finding.Code.Split('.')[0]}:{finding.Subject}")
                    .Distinct(),
                .. point
                    .Manifest.LeftOut.Where(left =>
                        left.What.StartsWith($"{VolumesFacts.Source}/", StringComparison.Ordinal)
                        && left.Why.Contains(ConfigurationFile.Name, StringComparison.Ordinal)
                    )
                    .Select(left =>
                        $"{VolumesFacts.Source}:{left.What[(VolumesFacts.Source.Length + 1)..]} (by choice)"
                    ),
                .. point.Sources.Contains(RestoreParts.Objects)
                && !point.Sources.Concat(point.Missing).Contains(VolumesFacts.Source)
                    ? ["the files on volumes"]
                    : Array.Empty<string>(),
            ];

    /// <summary>What would be lost of it now.</summary>
    public string Describe(DateTimeOffset now) =>
        Moment is not { } moment
            ? "everything"
            : $"the last {HumanText.Duration(now > moment ? now - moment : TimeSpan.Zero)}{(FromChanges ? " (continuous)" : "")}{(IsComplete ? "" : "; its newest point is incomplete")}";
}
