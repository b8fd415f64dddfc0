using System.Text.Json.Serialization;

namespace Dr.Service.Alerts;

/// <summary>A period in which a cluster's part of the store was unreadable.</summary>
/// <param name="Started">When it was first detected.</param>
/// <param name="Ended">Null while it lasts.</param>
internal sealed record Outage(
    [property: JsonPropertyName("begun")] DateTimeOffset Started,
    DateTimeOffset? Ended,
    string Reason,
    string Hint
)
{
    // The store is polled every five minutes and after each job. A failure shortly before the first failed poll counts as part of the outage.
    private static readonly TimeSpan s_checkInterval = TimeSpan.FromMinutes(10);

    // Missed backups and proofs run when the store recovers. That takes a few hours at most and needs no separate alert.
    public static readonly TimeSpan CatchingUp = TimeSpan.FromHours(6);

    public bool Explains(DateTimeOffset failure) =>
        failure >= Started - s_checkInterval && (Ended is null || (IsLong && failure <= Ended));

    /// <summary>Whether the outage can explain late backups. A single failed poll cannot.</summary>
    public bool IsFelt(DateTimeOffset now) =>
        Ended is not { } ended
        // The last condition keeps a timestamp from a clock that was ahead from hiding late backups.
        || (IsLong && now < ended + CatchingUp && now > ended - s_checkInterval);

    private bool IsLong => Ended is { } ended && ended - Started >= s_checkInterval;
}
