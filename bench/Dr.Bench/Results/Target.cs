using Dr.Bench.Measuring;

namespace Dr.Bench.Results;

/// <summary>A measured value and its upper limit.</summary>
internal sealed record Target(string What, double Measured, double Reach, string Unit)
{
    /// <summary>A limit for the ratio of the median wall times.</summary>
    public static Target Against(IReadOnlyList<Measurement> all, string ours, string theirs, double reach) =>
        new($"{ours}: wall time vs. {theirs}", Ratio.OfWallTimes(all, ours, theirs).OfMedians, reach, "×");

    public bool IsReached => Measured <= Reach;

    public IReadOnlyList<string> Row =>
        [What, $"{Measured:0.##}{Unit}", $"≤ {Reach:0.##}{Unit}", IsReached ? "reached" : "**not reached**"];
}
