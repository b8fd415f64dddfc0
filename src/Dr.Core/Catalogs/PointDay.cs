using System.Globalization;
using Dr.Errors;

namespace Dr.Catalogs;

/// <summary>A UTC day, written in place of a point's id.</summary>
internal sealed record PointDay(DateOnly Date)
{
    private const string Format = "yyyy-MM-dd";

    /// <summary>Null if the text is not a date.</summary>
    public static PointDay? Of(string text) =>
        DateOnly.TryParseExact(text, Format, CultureInfo.InvariantCulture, DateTimeStyles.None, out var date)
            ? new PointDay(date)
            : null;

    // Not the id's time, which is meaningless after a point dated in the future.
    public bool Contains(CatalogEntry entry) => DateOf(entry.Point.StartedAt) == Date;

    /// <summary>The part of a listing that is from this day, or may be.</summary>
    public CatalogListing Filter(CatalogListing listing)
    {
        var times = listing.Ids.Select(id => id.Time).ToHashSet();
        var readable = listing.Points.ToDictionary(entry => entry.Point.Id);
        return listing with
        {
            Points = [.. listing.Points.Where(Contains)],
            Findings = [.. listing.Findings.Where(finding => MayContain(RecoveryPointId.Parse(finding.Subject)))],
            Refused = [.. listing.Refused.Where(MayContain)],
        };

        // Only the id dates an unreadable point. An id one second after another may have been moved forward from any earlier day.
        bool MayContain(RecoveryPointId id) =>
            readable.TryGetValue(id, out var entry)
                ? Contains(entry)
                : DateOf(id.Time) == Date || (DateOf(id.Time) > Date && times.Contains(id.Time.AddSeconds(-1)));
    }

    /// <summary>The error for a day without points.</summary>
    public DrException NoPoint(CatalogListing listing) =>
        new(
            ErrorCode.Usage,
            $"no recovery point was captured on {Date.ToString(Format, CultureInfo.InvariantCulture)} (UTC)",
            PointNames.Hint(
                listing
                    .Points.OrderBy(entry => Math.Abs(DateOf(entry.Point.StartedAt).DayNumber - Date.DayNumber))
                    .Select(entry => entry.Point.Id)
            )
        );

    private static DateOnly DateOf(DateTimeOffset time) => DateOnly.FromDateTime(time.UtcDateTime);
}
