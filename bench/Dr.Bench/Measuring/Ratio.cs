namespace Dr.Bench.Measuring;

/// <summary>Dr's median divided by a contender's, and the lowest and highest ratio of a single round.</summary>
internal sealed record Ratio(double OfMedians, double Lowest, double Highest)
{
    /// <param name="ours">In the order of the rounds, like <paramref name="theirs"/>.</param>
    public static Ratio Of(IEnumerable<double> ours, IEnumerable<double> theirs)
    {
        var rounds = ours.Zip(theirs).ToList();
        var ratios = rounds.ConvertAll(round => round.First / round.Second);
        return new Ratio(
            Statistics.Median(rounds.Select(round => round.First))
                / Statistics.Median(rounds.Select(round => round.Second)),
            ratios.Min(),
            ratios.Max()
        );
    }

    public static Ratio OfWallTimes(IReadOnlyList<Measurement> all, string ours, string theirs) =>
        Of(WallTimes(all, ours), WallTimes(all, theirs));

    public override string ToString() => $"{OfMedians:0.00} ({Lowest:0.00} to {Highest:0.00})";

    private static IEnumerable<double> WallTimes(IReadOnlyList<Measurement> all, string contender) =>
        all.Where(round => round.Contender == contender).OrderBy(round => round.Round).Select(round => round.Wall);
}
