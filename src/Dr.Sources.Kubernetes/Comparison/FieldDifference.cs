namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>One field that differs. Describes where and how, never the value.</summary>
/// <param name="Pointer">A JSON pointer into the expected object.</param>
/// <param name="How"><c>is missing</c>, <c>has another value</c> …</param>
public sealed record FieldDifference(string Pointer, string How, DifferenceKind Kind = DifferenceKind.Changed)
{
    private const int MaxDescribed = 5;

    public static string Describe(IReadOnlyList<FieldDifference> differences) =>
        string.Join("; ", differences.Take(MaxDescribed))
        + (differences.Count > MaxDescribed ? $"; and {differences.Count - MaxDescribed} more" : "");

    public override string ToString() => $"{Pointer} {How}";
}

public enum DifferenceKind
{
    /// <summary>A captured field is missing or has a different value.</summary>
    Changed,

    /// <summary>An extra key, item or field that no server adds.</summary>
    Added,

    /// <summary>An extra field of a built-in type, with a value that is not a known default.</summary>
    Unknown,
}
