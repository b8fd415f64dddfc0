namespace Dr.Retention;

/// <summary>How many points are kept, as declared in dr.yaml. Only periods that have a point are counted.</summary>
/// <remarks>Nothing is removed while no new points arrive, so a cluster that could not be backed up for a month loses none.</remarks>
public sealed record RetentionPolicy
{
    /// <summary>The newest points, whatever their day: the one from before an upgrade and the one after it.</summary>
    public int AtLeast { get; init; } = 3;

    /// <summary>For files that are captured between points. Two days: a mistake that is noticed the next day.</summary>
    public int Hourly { get; init; } = 48;

    /// <summary>Two weeks: damage that is noticed only after a holiday.</summary>
    public int Daily { get; init; } = 14;

    /// <summary>Two months: what is noticed at the end of a month.</summary>
    public int Weekly { get; init; } = 8;

    /// <summary>A year: problems that surface annually, such as with certificates and audits.</summary>
    public int Monthly { get; init; } = 12;

    /// <summary>For historical reference. Three more points cost little.</summary>
    public int Yearly { get; init; } = 3;

    /// <summary>Days for the last state of a claim that is gone. A month: data that is rarely read is missed late.</summary>
    public int Deleted { get; init; } = 30;

    /// <summary>Whether the service prunes automatically. Off if its credentials may not delete, so that stolen ones cannot either.</summary>
    public bool Unattended { get; init; } = true;

    /// <summary>Defines the day boundaries.</summary>
    public TimeZoneInfo TimeZone { get; init; } = TimeZoneInfo.Utc;
}
