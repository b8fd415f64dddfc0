using Dr.Findings;

namespace Dr.Service.Alerts;

/// <summary>What a channel is told of one alert.</summary>
/// <param name="Alert">As it is now, or was at its end.</param>
/// <param name="Since">When it was first seen.</param>
/// <param name="OverSince">Null while it lasts.</param>
internal sealed record Notice(Alert Alert, DateTimeOffset Since, DateTimeOffset? OverSince)
{
    public bool IsOver => OverSince is not null;

    /// <summary>How bad it was when the channel last heard of it; null where it has not.</summary>
    public Severity? ToldAs { get; init; }

    /// <summary>For how long it counts where nobody says more of it: a service that died on Friday has mended nothing.</summary>
    public TimeSpan Lasts { get; init; } = TimeSpan.FromDays(3);
}
