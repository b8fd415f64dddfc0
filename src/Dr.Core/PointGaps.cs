namespace Dr;

/// <summary>Describes what a partial point lacks.</summary>
public static class PointGaps
{
    /// <summary>For example <c>partial: no mysql, objects incomplete</c>; null for a complete point.</summary>
    public static string? Describe(IReadOnlyList<string> gaps, IReadOnlyList<string> missing) =>
        gaps.Count == 0
            ? null
            : $"partial: {string.Join(", ", gaps.Select(source => missing.Contains(source) ? $"no {source}" : $"{source} incomplete"))}";

    /// <inheritdoc cref="Describe"/>
    public static string? DescribeGaps(this RecoveryPoint point) => Describe(point.Gaps, point.Missing);
}
