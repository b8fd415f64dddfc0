using Dr.Findings;

namespace Dr.Service.Alerts;

/// <summary>Tracks open alerts and decides which notifications are due. Pure.</summary>
/// <param name="timeout">How long an alert must be open, or resolved, before a notification is sent.</param>
internal sealed class AlertTracker(TimeSpan timeout)
{
    /// <summary>Opens new alerts, resolves those that ended, and drops those that ended before any notification.</summary>
    public static AlertState Update(AlertState memory, DateTimeOffset now)
    {
        memory = memory.Living(now);
        var current = AlertRules.Evaluate(memory).ToDictionary(alert => alert.Key);
        var known = memory
            .Open.Values.Where(open => open.Reported.Count > 0 || current.ContainsKey(open.Alert.Key))
            .Select(open => open.Until(now))
            .Select(open =>
                current.TryGetValue(open.Alert.Key, out var alert)
                    ? open with
                    {
                        Alert = alert,
                        OverSince = null,
                    }
                    : open with
                    {
                        OverSince = open.OverSince ?? now,
                    }
            );
        var fresh = current.Values.Where(alert => !memory.Open.ContainsKey(alert.Key));
        return memory with
        {
            Open = known.Concat(fresh.Select(alert => new OpenAlert(alert, now))).ToDictionary(open => open.Alert.Key),
            GoodSince = memory.GoodSince > now ? now : memory.GoodSince,
        };
    }

    /// <summary>The notifications that are due for a channel, most severe first.</summary>
    public IReadOnlyList<Notice> DueFor(IAlertChannel channel, AlertState memory, DateTimeOffset now) =>
        [
            .. memory
                .Open.Values.Where(open => IsDue(open, channel, now))
                .OrderByDescending(open => open.Alert.Severity)
                .ThenBy(open => open.Since)
                .Select(open => new Notice(open.Alert, open.Since, open.OverSince)
                {
                    ReportedAs = open.Reported.GetValueOrDefault(channel.Name)?.Severity,
                }),
        ];

    /// <summary>Records a successful delivery.</summary>
    public static AlertState Received(
        AlertState memory,
        string channel,
        IReadOnlyList<Notice> notices,
        DateTimeOffset now
    )
    {
        var open = memory.Open.ToDictionary();
        foreach (var notice in notices.Where(notice => open.ContainsKey(notice.Alert.Key)))
        {
            var entry = open[notice.Alert.Key];
            var alert = notice.Alert;
            open[alert.Key] = entry with
            {
                Reported = notice.IsOver
                    ? entry.Reported.Without(channel)
                    : entry.Reported.With(
                        channel,
                        new SentNotice(now, alert.Severity, alert.Count) { About = alert.About }
                    ),
            };
        }

        return memory with
        {
            Open = open.Where(entry => entry.Value is not { OverSince: not null, Reported.Count: 0 }).ToDictionary(),
        };
    }

    /// <summary>Whether a backup or proof succeeded since the last heartbeat and no critical alert is open, sent or not.</summary>
    public bool IsBeatDue(AlertState memory, DateTimeOffset now) =>
        memory.GoodSince is { } good
        && now - good >= timeout
        && !memory.Open.Values.Any(open => open is { OverSince: null, Alert.Severity: Severity.Critical });

    // A channel that received an alert is notified once when its severity drops, even below the channel's threshold.
    private bool IsDue(OpenAlert open, IAlertChannel channel, DateTimeOffset now)
    {
        var reported = open.Reported.GetValueOrDefault(channel.Name);
        var isTimeAgain = now - reported?.At >= channel.Repeat;
        return open.OverSince is { } over ? reported is not null && now - over >= timeout
            : reported is null ? open.Alert.Severity >= channel.From && now - open.Since >= timeout
            : open.Alert.Severity >= channel.From ? isTimeAgain || reported.IsOutdoneBy(open.Alert)
            : isTimeAgain && reported.Severity >= channel.From;
    }
}
