using Dr.Infrastructure.Yaml;

namespace Dr.Application.Configuration;

/// <summary><c>clusters[].continuous</c>: how changes between points are stored.</summary>
/// <param name="Every">How often a segment is stored, and so the most that a disaster loses.</param>
/// <param name="Keep">How far back a moment can be restored.</param>
public sealed record ContinuousOptions(TimeSpan Every, TimeSpan Keep)
{
    public static ContinuousOptions Default { get; } = new(TimeSpan.FromSeconds(10), TimeSpan.FromDays(7));

    /// <summary>Whether the logs of the databases on volumes are stored too.</summary>
    public bool Databases { get; init; }

    /// <summary>Longer than a restart of the service, a change of leader, or a takeover by another instance.</summary>
    public TimeSpan ToleratedLag => TimeSpan.FromMinutes(2) + (3 * Every);

    /// <summary>Within this time, a running service has stored a change.</summary>
    public TimeSpan CatchUpTimeout => (3 * Every) + TimeSpan.FromSeconds(15);

    internal static ContinuousOptions Bind(YamlSection section, bool hasVolumes) =>
        new(
            section.Optional("every", Interval, Default.Every),
            section.Optional("keep", YamlValues.Duration, Default.Keep)
        )
        {
            Databases = section.Optional("databases", hasVolumes ? YamlValues.Boolean : WithoutVolumes, false),
        };

    private static bool WithoutVolumes(string text) =>
        YamlValues.Boolean(text)
            ? throw new FormatException("needs clusters[].volumes, which takes the backups that the logs continue")
            : false;

    private static TimeSpan Interval(string text) =>
        YamlValues.Duration(text) is var time && time >= TimeSpan.FromSeconds(1) && time <= TimeSpan.FromHours(1)
            ? time
            : throw new FormatException($"'{text}' must be between 1s and 1h");
}
