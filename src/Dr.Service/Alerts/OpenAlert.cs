using System.Text.Json.Serialization;
using Dr.Findings;

namespace Dr.Service.Alerts;

/// <summary>An alert from its detection until every notified channel has received its resolution.</summary>
internal sealed record OpenAlert(Alert Alert, DateTimeOffset Since)
{
    /// <summary>Null until the alert is resolved.</summary>
    public DateTimeOffset? OverSince { get; init; }

    /// <summary>The last notification, by channel.</summary>
    [JsonPropertyName("told")]
    public IReadOnlyDictionary<string, SentNotice> Reported { get; init; } = new Dictionary<string, SentNotice>();

    /// <summary>Clamps all times to now, so that a clock that was once ahead cannot delay notifications.</summary>
    public OpenAlert Until(DateTimeOffset now) =>
        this with
        {
            Since = Earlier(Since, now),
            OverSince = OverSince is { } over ? Earlier(over, now) : null,
            Reported = Reported.ToDictionary(
                reported => reported.Key,
                reported => reported.Value with { At = Earlier(reported.Value.At, now) }
            ),
        };

    private static DateTimeOffset Earlier(DateTimeOffset one, DateTimeOffset other) => one < other ? one : other;
}

/// <summary>The time and severity of a delivered notification.</summary>
internal sealed record SentNotice(DateTimeOffset At, Severity Severity, int Count)
{
    /// <inheritdoc cref="Alert.About"/>
    public string? About { get; init; }

    public bool IsOutdoneBy(Alert alert) =>
        alert.Severity > Severity
        || alert.Count > Count
        || (About is not null && alert.About?.Split('\n').Except(About.Split('\n')).Any() == true);
}
