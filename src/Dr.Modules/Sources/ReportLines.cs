namespace Dr.Modules.Sources;

/// <summary>What a report says about one part.</summary>
/// <param name="Lines">For <c>--verbose</c>. Each is a label and a value.</param>
public sealed record ReportLines(string Part, IEnumerable<(string Name, string Value)> Lines)
{
    /// <summary>What Dr has observed, and no more: <c>2 of 2 workloads are ready</c>.</summary>
    public IEnumerable<string> Checked { get; init; } = [];

    /// <summary>What the short form has in addition to the items and the findings.</summary>
    public IEnumerable<(string Name, string Value)> Summary { get; init; } = [];
}
