using Dr.Findings;

namespace Dr.Manifests;

/// <summary>Describes what a partial point lacks.</summary>
public static class PointGaps
{
    /// <summary>For example <c>partial: no mysql, objects incomplete</c>; null for a complete point.</summary>
    public static string? Describe(IReadOnlyList<string> gaps, IReadOnlyList<string> missing) =>
        gaps.Count == 0
            ? null
            : $"partial: {string.Join(", ", gaps.Select(source => missing.Contains(source) ? $"no {source}" : $"{source} incomplete"))}";

    /// <summary>The source that a finding <c>SOURCE.type-unlisted</c> or <c>SOURCE.not-captured</c> reports as captured in part; null for other findings.</summary>
    public static string? IncompleteSource(Finding finding) =>
        finding.Code.Split('.') is [var source, "type-unlisted" or "not-captured"] ? source : null;

    /// <inheritdoc cref="Describe"/>
    public static string? DescribeGaps(this RecoveryPoint point) => Describe(point.Gaps, point.Missing);
}
