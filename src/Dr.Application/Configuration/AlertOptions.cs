using Dr.Infrastructure.Yaml;

namespace Dr.Application.Configuration;

/// <summary>Where alerts are sent, and how often.</summary>
public sealed record AlertOptions
{
    /// <summary>Empty if no alerts are sent.</summary>
    public IReadOnlyList<AlertChannelOptions> Channels { get; init; } = [];

    /// <summary>The dead-man's switch that is called after each successful night; null if there is none.</summary>
    public HeartbeatOptions? Heartbeat { get; init; }

    /// <summary>How long a problem must last before an alert is sent, and be absent before it counts as resolved.</summary>
    /// <value>15 minutes: a retry may succeed, and the delay does not matter for a nightly backup.</value>
    public TimeSpan WaitTimeout { get; init; } = TimeSpan.FromMinutes(15);

    /// <summary>The interval at which an alert is repeated.</summary>
    /// <value>A week: an alert that repeats daily gets ignored.</value>
    public TimeSpan Repeat { get; init; } = TimeSpan.FromDays(7);

    /// <summary>The base URL of the runbooks. If null, alerts link to those of the web interface.</summary>
    public Uri? Runbooks { get; init; }

    internal static AlertOptions Bind(YamlSection section)
    {
        var defaults = new AlertOptions();
        var options = new AlertOptions
        {
            Channels = section.List("channels", AlertChannelOptions.Bind),
            Heartbeat = section.Section("heartbeat", HeartbeatOptions.Bind),
            WaitTimeout = section.Optional("patience", YamlValues.Duration, defaults.WaitTimeout),
            Repeat = section.Optional("repeat", YamlValues.Duration, defaults.Repeat),
            Runbooks = section.Optional<Uri?>("runbooks", YamlValues.HttpUrl, null),
        };
        foreach (var twice in options.Channels.GroupBy(channel => channel.Name).Where(group => group.Count() > 1))
        {
            section.Problem("channels", $"has two channels named '{twice.Key}'");
        }

        if (options.Channels.Any(channel => channel.Name == "heartbeat"))
        {
            section.Problem("channels", "has a channel named 'heartbeat', which is reserved for the dead-man's switch");
        }

        return options;
    }
}
