using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Checks;
using Dr.Service.Alerts.Channels;

namespace Dr.Service.Alerts;

/// <summary>Checks the alert channels. A failing channel does not prevent a backup, so it is only a finding.</summary>
internal sealed class ChannelCheck(DrConfiguration configuration, ProgramEnvironment environment)
{
    private const string Name = "alert channel";
    private readonly List<CheckItem> _items = [];
    private readonly List<Finding> _findings = [];

    /// <param name="sendTest">Whether to send a test alert.</param>
    public async Task<CheckReport> AddToAsync(CheckReport report, bool sendTest, CancellationToken cancellationToken)
    {
        using var configured = new ConfiguredChannels(configuration, environment);
        foreach (var channel in configured.Channels)
        {
            await InspectAsync(
                channel.Name,
                () => sendTest ? SendTestAsync(channel, cancellationToken) : channel.ReachAsync(cancellationToken)
            );
        }

        if (configured.Heartbeat is { } heartbeat)
        {
            await InspectAsync(AlertSender.HeartbeatName, () => heartbeat.ReachAsync(cancellationToken));
        }

        _findings.AddRange(Silence(configuration.Alerts));
        return new CheckReport([.. report.Items, .. _items], [.. report.Findings, .. _findings]);
    }

    /// <summary>A finding if dr.yaml has neither a channel nor a heartbeat.</summary>
    public static IReadOnlyList<Finding> Silence(AlertOptions alerts) =>
        alerts is { Channels.Count: 0, Heartbeat: null } ? [NoChannel] : [];

    // Only a notice, because Prometheus may do the alerting, which Dr cannot detect.
    private static Finding NoChannel { get; } =
        new(
            Severity.Notice,
            Codes.Alerts.NoChannel,
            "alerts",
            "no alert channel is configured, so failed jobs raise no alert",
            "add a channel under alerts.channels, and a dead-man's switch under alerts.heartbeat to detect when dr-service is down"
        );

    private async Task InspectAsync(string name, Func<Task<string>> inspection)
    {
        try
        {
            _items.Add(new CheckItem(Name, name, true, await inspection(), "", null));
        }
        catch (DrException exception)
        {
            _items.Add(new CheckItem(Name, name, true, "does not work: see the findings", "", null));
            _findings.Add(Finding.Of(Severity.Warning, Codes.Alerts.ChannelFailing, name, exception));
        }
    }

    private async Task<string> SendTestAsync(IAlertChannel channel, CancellationToken cancellationToken)
    {
        var names = string.Join(", ", configuration.Clusters.Select(cluster => cluster.Name));
        var alert = new Alert(
            Severity.Warning,
            Codes.Alerts.Test,
            "",
            $"this is a test, nothing is wrong: alerts for {names} are sent here",
            "none"
        );
        // No resolution follows, so the alert must expire.
        var notice = new Notice(alert, environment.Clock.GetUtcNow(), null) { Lasts = TimeSpan.FromMinutes(20) };
        await channel.SendAsync([notice], cancellationToken);
        return "sent a test alert; confirm it arrived";
    }
}
