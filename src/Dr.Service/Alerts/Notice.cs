using Dr.Findings;

namespace Dr.Service.Alerts;

/// <summary>A notification about one alert.</summary>
/// <param name="Alert">Its current state, or its last state if it is resolved.</param>
/// <param name="OverSince">Null while the alert is open.</param>
internal sealed record Notice(Alert Alert, DateTimeOffset Since, DateTimeOffset? OverSince)
{
    public bool IsOver => OverSince is not null;

    /// <summary>The severity last sent to the channel; null if none was sent.</summary>
    public Severity? ReportedAs { get; init; }

    /// <summary>How long the alert stays open without an update. It outlasts a weekend, in case the service dies on Friday.</summary>
    public TimeSpan Lasts { get; init; } = TimeSpan.FromDays(3);
}
