using System.Text.Json.Serialization;
using Dr.Findings;

namespace Dr.Recovery;

/// <summary>Something that the planner decided, and why: what an operator would ask at 3 a.m.</summary>
public sealed record Decision(string What, string Value, string Why)
{
    /// <summary>Its row in the short form of a plan; null if it is a detail.</summary>
    [JsonIgnore]
    public (string Label, string Text)? Row => IsDetail ? null : ShortRow ?? (What, $"{Value}; {Why}");

    private bool IsDetail { get; init; }

    private (string Label, string Text)? ShortRow { get; init; }

    /// <summary>It changes nothing that the user would decide on, so only <c>--verbose</c> shows it.</summary>
    public Decision AsDetail(bool isDetail = true) => this with { IsDetail = isDetail };

    /// <summary>The short form of a plan leaves out the reason, or has other words.</summary>
    public Decision Briefly(string? label = null, string? text = null) =>
        this with
        {
            ShortRow = (label ?? What, text ?? Value),
        };

    /// <summary>The warnings of a point's capture, one per code. Restoring the point means accepting them.</summary>
    public static IEnumerable<Decision> OfCapture(IEnumerable<Finding> findings) =>
        from finding in findings
        where finding.IsDegrading
        group finding by finding.Code into same
        let more = same.Count() > 1 ? $" (and {same.Count() - 1} more)" : ""
        select new Decision(
            "as captured",
            $"{same.First().Subject}: {same.First().Message}{more}",
            $"the point is degraded by {same.Key}; `dr-restore list` shows others"
        );
}
