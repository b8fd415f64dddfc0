namespace Dr.Retention;

/// <summary>Keeps one point for each of the newest days, weeks, months or years.</summary>
/// <param name="Adverb">For example <c>daily</c>.</param>
/// <param name="Noun">For example <c>day</c>.</param>
/// <param name="Count">How many of them.</param>
/// <param name="FirstDayOf">The first day of the period that contains a day.</param>
internal sealed record PeriodRule(string Adverb, string Noun, int Count, Func<DateOnly, DateOnly> FirstDayOf)
{
    public static IEnumerable<PeriodRule> Of(RetentionPolicy policy) =>
        new PeriodRule[]
        {
            new("daily", "day", policy.Daily, day => day),
            new("weekly", "week", policy.Weekly, day => day.AddDays(-(((int)day.DayOfWeek + 6) % 7))),
            new("monthly", "month", policy.Monthly, day => new DateOnly(day.Year, day.Month, 1)),
            new("yearly", "year", policy.Yearly, day => new DateOnly(day.Year, 1, 1)),
        }.Where(rule => rule.Count > 0);

    public IEnumerable<Verdict> Evaluate(IEnumerable<PointFacts> points, TimeZoneInfo timeZone) =>
        PeriodsOf(points, timeZone).SelectMany((period, index) => Evaluate(period, index + 1));

    public IEnumerable<KeptPeriod> Kept(IEnumerable<PointFacts> points, TimeZoneInfo timeZone) =>
        PeriodsOf(points, timeZone)
            .Take(Count)
            .Select(period => new KeptPeriod(Noun, BestOf(period).Id, period.Select(point => point.Id).ToHashSet()));

    // The best point represents its period, the newest if several are equal. Removing any other point does not change this choice,
    // so a prune can be interrupted anywhere and run again.
    private static PointFacts BestOf(List<PointFacts> period) =>
        period.MaxBy(point => (point.State, !point.IsDegraded, point.Id))!;

    /// <returns>Newest first.</returns>
    private IEnumerable<List<PointFacts>> PeriodsOf(IEnumerable<PointFacts> points, TimeZoneInfo timeZone) =>
        points
            .GroupBy(point => FirstDayOf(DayOf(point.StartedAt, timeZone)))
            .OrderByDescending(period => period.Key)
            .Select(period => period.ToList());

    private IEnumerable<Verdict> Evaluate(List<PointFacts> period, int number)
    {
        var best = BestOf(period);
        return period.Select(point =>
            number > Count ? new Verdict(point.Id, false, $"older than the newest {Count} {Noun}s")
            : point == best ? new Verdict(point.Id, true, $"{Adverb} {number} of {Count}")
            : new Verdict(point.Id, false, Noun, best.Id)
        );
    }

    private static DateOnly DayOf(DateTimeOffset time, TimeZoneInfo timeZone) =>
        DateOnly.FromDateTime(TimeZoneInfo.ConvertTime(time, timeZone).DateTime);
}
