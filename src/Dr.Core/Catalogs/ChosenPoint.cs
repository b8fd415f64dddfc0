using Dr.Manifests;
using Dr.Proofs;

namespace Dr.Catalogs;

/// <summary>The point that a restore uses.</summary>
public sealed record ChosenPoint(RecoveryPoint Point)
{
    /// <summary>Explains why an older point was chosen; null if none was passed over.</summary>
    public string? Note { get; private init; }

    /// <summary>
    /// As <see cref="PointSelector.SelectForRestore"/>, but <c>latest</c>, <c>latest-proven</c> and a date pass over points that lack a
    /// needed source, if an older point has it. A date never selects a point of another day.
    /// </summary>
    public static ChosenPoint Select(string text, CatalogListing listing, IReadOnlyList<string> needed)
    {
        var day = PointDay.Of(text);
        var candidates = listing
            .Points.Where(entry =>
                text == PointSelector.Latest
                || (text == PointSelector.LatestProven && entry.ControlPlane == PointState.Proven)
                || day?.Contains(entry) == true
            )
            .ToList();
        var lacking = candidates.TakeWhile(entry => entry.Point.Unusable.Intersect(needed).Any()).ToList();
        var wanted = lacking.SelectMany(entry => entry.Point.Unusable).Intersect(needed);
        if (candidates.ElementAtOrDefault(lacking.Count) is not { } older || !wanted.All(older.Point.HasUsable))
        {
            lacking.Clear();
        }

        var rest = listing with { Points = [.. listing.Points.Except(lacking)] };
        var point = PointSelector.SelectForRestore(text, rest).Point;
        var newer = text == PointSelector.LatestProven ? listing : listing with { Points = lacking, Findings = [] };
        return new ChosenPoint(point)
        {
            Note = Explain(point, newer, needed) is { } why ? $"using {point.Id}, because the newer point {why}" : null,
        };
    }

    private static string? Explain(RecoveryPoint chosen, CatalogListing passed, IReadOnlyList<string> needed)
    {
        var entry = passed.Points.FirstOrDefault(entry => entry.Point.Id > chosen.Id);
        if (passed.FindUnreadableAfter(entry?.Point.Id ?? chosen.Id) is { } unreadable)
        {
            return $"{unreadable.Subject} cannot be used: {unreadable.Message}";
        }

        var why =
            entry is null ? null
            : entry.Point.Unusable.Intersect(needed).Any() ? $"is {entry.Point.DescribeGaps()}"
            : entry.ControlPlane == PointState.Suspect ? $"did not pass its last check: {entry.WhySuspect()}"
            : "is not proven";
        return why is null ? null : $"{entry!.Point.Id} {why}; name its id to restore it anyway";
    }
}
