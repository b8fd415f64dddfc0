using Dr.Application.Configuration;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Protection;

namespace Dr.Application.Status;

/// <summary>What the loss of the site would cost, in words. Pure.</summary>
public static class SourceLosses
{
    /// <summary>What the newest point does not protect, by name.</summary>
    public static IReadOnlyList<string> NotProtectedIn(ClusterProtection protection) =>
        protection.Newest?.Point is not { } point
            ? []
            :
            [
                .. point.Missing.Union(protection.Sources.SelectMany(source => source.Lacking)),
                .. point
                    .Manifest.Findings.Where(finding =>
                        (PointGaps.IncompleteSource(finding) ?? PointGaps.PendingSource(finding)) is not null
                        || finding.Code.EndsWith(".not-protected", StringComparison.Ordinal)
                    )
                    .Select(finding => $"{finding.Code.Split('.')[0]}:{finding.Subject}")
                    .Distinct(),
                .. point
                    .Manifest.LeftOut.Where(left =>
                        left.What.StartsWith($"{RestoreParts.Volumes}/", StringComparison.Ordinal)
                        && left.Why.Contains(ConfigurationFile.Name, StringComparison.Ordinal)
                    )
                    .Select(left =>
                        $"{RestoreParts.Volumes}:{left.What[(RestoreParts.Volumes.Length + 1)..]} (by choice)"
                    ),
                .. point.Sources.Contains(RestoreParts.Objects)
                && !point.Sources.Concat(point.Missing).Contains(RestoreParts.Volumes)
                    ? ["the files on volumes"]
                    : Array.Empty<string>(),
            ];

    /// <summary>For people: without the sources and claims that another backup protects. Their own lines have their loss.</summary>
    /// <param name="names">From <see cref="NotProtectedIn"/>.</param>
    public static IReadOnlyList<string> WithoutCovered(
        IEnumerable<string> names,
        IEnumerable<RestorableSource> sources,
        IEnumerable<ApplicationStatus> applications
    )
    {
        var claims =
            from application in applications
            where application.State == ProtectionState.Protected
            from name in application
                .Claims.Where(claim => claim.Moment is not null)
                .Select(claim => claim.Name)
                .Append($"{ClaimName.AllOf(application.Name)}")
            select $"{RestoreParts.Volumes}:{name}";
        var whole = sources.Where(source => source.Moment is not null).Select(source => source.Source);
        return [.. names.Except(claims).Except(whole)];
    }

    /// <summary>What would be lost of a source now.</summary>
    public static string Describe(this RestorableSource source, DateTimeOffset now) =>
        source.Moment is { } moment
            ? $"the last {HumanText.Duration(now > moment ? now - moment : TimeSpan.Zero)}{(source.FromChanges ? " (continuous)" : "")}{(source.IsComplete ? "" : "; its newest point is incomplete")}"
        : source.Point is null ? "everything"
        : "unknown; the age of its data was not recorded";
}
