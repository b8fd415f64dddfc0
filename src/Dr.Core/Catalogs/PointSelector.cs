using Dr.Errors;
using Dr.Proofs;

namespace Dr.Catalogs;

/// <summary>What a user writes for a point: an id, a unique prefix or suffix of one, a date, <c>latest</c>, <c>latest-proven</c> or <c>previous</c>.</summary>
public static class PointSelector
{
    public const string Latest = "latest";
    public const string LatestProven = "latest-proven";
    public const string Previous = "previous";

    /// <summary>The help text of an argument that takes a point.</summary>
    public const string Help =
        "an id or its unique prefix or suffix, a UTC date (2026-12-24), latest, latest-proven, or previous (the one before the latest)";

    /// <summary>Finds the point that the text means.</summary>
    /// <remarks><c>latest</c> passes over manifests that cannot be trusted; the listing's findings say so and belong in the report.</remarks>
    /// <exception cref="DrException">
    /// There is none (<see cref="ErrorCode.NoSuchPoint"/>), the text matches none or several, or the store did not return the manifest or a proof of
    /// a candidate point.
    /// </exception>
    /// <exception cref="IntegrityException">It cannot be trusted, or none can.</exception>
    public static CatalogEntry Select(string text, CatalogListing listing)
    {
        var chosen = text switch
        {
            Latest => listing.Points.FirstOrDefault(),
            LatestProven => listing.Points.FirstOrDefault(entry => entry.ControlPlane == PointState.Proven),
            Previous => PreviousId(listing) is { } id ? ById(id, listing) : null,
            _ when RecoveryPointId.TryParse(text, out var id) => ById(id, listing),
            _ when PointDay.Of(text) is { } day => ByDay(text, day, listing),
            _ => ById(new PointNames(listing.Ids).Match(text), listing),
        };
        if (text is Latest or LatestProven && listing.Refused is [var newest, ..] && !(newest < chosen?.Point.Id))
        {
            throw InDoubt(text, $"the manifest of {newest}");
        }

        if (chosen is null && text == LatestProven && listing.Points.FirstOrDefault(IsUnread) is { } unread)
        {
            throw InDoubt(text, $"a proof of {unread.Point.Id}");
        }

        // With the wrong trusted key, the store must not be reported as empty.
        if (text is Latest or LatestProven && listing is { Points: [], Findings: [var finding, ..] })
        {
            throw new IntegrityException(finding.Message, finding.Hint);
        }

        if (chosen is null && text == LatestProven && listing.Points.Count > 0)
        {
            throw new DrException(
                ErrorCode.NoSuchPoint,
                "recovery points exist, but none is proven",
                "use `latest` or an id from `dr-restore list`, or run `dr-service prove CLUSTER` to prove a point"
            );
        }

        return chosen
            ?? throw new DrException(
                ErrorCode.NoSuchPoint,
                $"there is no recovery point '{text}'",
                new PointNames(listing.Ids).Suggest(text)
            );
    }

    /// <summary>Whether the text leaves the choice of the point to Dr, unlike an id or a part of one.</summary>
    public static bool IsRelative(string text) =>
        text is Latest or LatestProven or Previous || PointDay.Of(text) is not null;

    /// <summary>The id that a date, prefix or suffix means. A prefix or suffix may also name a point that cannot be read.</summary>
    /// <param name="others">Further ids that a prefix or suffix may match.</param>
    /// <inheritdoc cref="Select" path="/exception"/>
    public static RecoveryPointId Identify(string text, CatalogListing listing, IEnumerable<RecoveryPointId> others) =>
        text == Previous || PointDay.Of(text) is not null
            ? Select(text, listing).Point.Id
            : new PointNames(listing.Ids.Concat(others)).Match(text);

    /// <summary>The same for a restore: <c>latest</c> or a date never means a point that is known to be bad, nor silently an older one.</summary>
    /// <exception cref="IntegrityException">The newest point cannot be trusted, or did not pass its last check.</exception>
    /// <exception cref="DrException">The store did not return a manifest or a proof that could change the choice.</exception>
    public static CatalogEntry SelectForRestore(string text, CatalogListing listing)
    {
        var chosen = Select(text, listing);
        var day = PointDay.Of(text);
        var candidates = day?.Filter(listing) ?? listing;
        if (text == Latest || day is not null)
        {
            RefuseBad($"the newest point{(day is null ? "" : $" of {text}")}", chosen, candidates);
        }

        if (text == Previous && chosen.ControlPlane == PointState.Suspect)
        {
            throw new IntegrityException(
                $"the previous point is damaged: {chosen.Point.Id} did not pass its last check: {chosen.WhySuspect()}",
                "restore an id from `dr-restore list`; a point named by id is used even if its checks failed"
            );
        }

        // why: that proof may say that the chosen point is bad, or that a newer one is proven
        var unread = candidates.Points.FirstOrDefault(entry => IsUnread(entry) && entry.Point.Id >= chosen.Point.Id);
        return (text is Latest or LatestProven || day is not null) && unread is not null
            ? throw InDoubt(text, $"a proof of {unread.Point.Id}")
            : chosen;
    }

    private static CatalogEntry ByDay(string text, PointDay day, CatalogListing listing)
    {
        var candidates = day.Filter(listing);
        var chosen = candidates.Points.FirstOrDefault();
        if (candidates.Refused is [var newest, ..] && !(newest < chosen?.Point.Id))
        {
            throw InDoubt(text, $"the manifest of {newest}");
        }

        var unreadable = candidates.Findings.FirstOrDefault(finding =>
            chosen is null || RecoveryPointId.Parse(finding.Subject) > chosen.Point.Id
        );
        return unreadable is null
            ? chosen ?? throw day.NoPoint(listing)
            : throw new IntegrityException(
                $"the newest point of {text} may be {unreadable.Subject}, which cannot be used: {unreadable.Message}",
                "name another point by its id; run `dr-restore list` to see the available points"
            );
    }

    // Points that cannot be read count too, or it would silently mean an older one.
    private static RecoveryPointId? PreviousId(CatalogListing listing) =>
        listing
            .Ids.Union(listing.Refused)
            .Except(listing.Points.Skip(1).Where(entry => entry.Point.IsInterim).Select(entry => entry.Point.Id))
            .OrderDescending()
            .Select(id => (RecoveryPointId?)id)
            .ElementAtOrDefault(1);

    private static bool IsUnread(CatalogEntry entry) => entry.Refusal is not null;

    private static DrException InDoubt(string text, string missing) =>
        new(
            ErrorCode.Failed,
            $"cannot determine which point is meant by `{text}`: the store did not return {missing}",
            "run `dr-restore list` to see the cause and fix it, or name a point by its id, which skips this check"
        );

    private static void RefuseBad(string what, CatalogEntry chosen, CatalogListing listing)
    {
        if (listing.FindUnreadableAfter(chosen.Point.Id) is { } unreadable)
        {
            throw new IntegrityException(
                $"{what} cannot be used: {unreadable.Subject}: {unreadable.Message}",
                $"{unreadable.Hint}. For older data, restore `latest-proven` or an id from `dr-restore list`"
            );
        }

        if (chosen.ControlPlane == PointState.Suspect)
        {
            throw new IntegrityException(
                $"{what} is damaged: {chosen.Point.Id} did not pass its last check: {chosen.WhySuspect()}",
                "restore `latest-proven`, or an id from `dr-restore list`; a point named by id is used even if its checks failed"
            );
        }
    }

    private static CatalogEntry? ById(RecoveryPointId id, CatalogListing listing)
    {
        var known = listing.Points.FirstOrDefault(entry => entry.Point.Id == id);
        return known is null && listing.Findings.FirstOrDefault(finding => finding.Subject == $"{id}") is { } finding
            ? throw new IntegrityException(finding.Message, finding.Hint)
            : known;
    }
}
