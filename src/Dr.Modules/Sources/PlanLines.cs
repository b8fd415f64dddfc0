namespace Dr.Modules.Sources;

/// <summary>What a plan says about one part.</summary>
/// <param name="Lines">For <c>--verbose</c>. Each is a label and a value.</param>
/// <param name="CapturedAt">Of its data; null if that is unknown.</param>
public sealed record PlanLines(
    IEnumerable<(string Name, string Value)> Lines,
    DateTimeOffset? CapturedAt = null,
    PlanTable? Table = null
)
{
    /// <summary>What the short form has in addition to the decisions.</summary>
    public IEnumerable<(string Name, string Value)> Summary { get; init; } = [];
}
