using Dr.Errors;
using Dr.Findings;
using Dr.Protection;
using Dr.Service.Work;

namespace Dr.Service.Alerts;

/// <summary>The state from which alerts are computed. It is persisted, so a restart neither repeats nor resolves an alert.</summary>
internal sealed record AlertState
{
    /// <summary>The prefix of a source that belongs to one process. No cluster name can start with it.</summary>
    public const string OfProcess = "(process ";

    // A larger difference means that a clock was ahead, which must not suppress all later outcomes.
    private static readonly TimeSpan s_betweenInstances = TimeSpan.FromHours(1);

    // Either of these alerts has already reported that the cluster got no point.
    private static readonly string[] s_whyLate = [Codes.Protection.RpoMissed, Codes.Work.BackupFailed];

    /// <summary>By source: <c>production</c> for the store poll, <c>production/backup</c> for the last job of that kind.</summary>
    public IReadOnlyDictionary<string, Observation> Seen { get; init; } = new Dictionary<string, Observation>();

    /// <summary>The latest outage, by cluster.</summary>
    public IReadOnlyDictionary<string, Outage> Outages { get; init; } = new Dictionary<string, Outage>();

    /// <summary>The time of the last success, by job source.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset> Done { get; init; } = new Dictionary<string, DateTimeOffset>();

    /// <summary>By <see cref="Alert.Key"/>.</summary>
    public IReadOnlyDictionary<string, OpenAlert> Open { get; init; } = new Dictionary<string, OpenAlert>();

    /// <summary>The first successful backup or proof since the last heartbeat.</summary>
    public DateTimeOffset? GoodSince { get; init; }

    public static string SourceOf(ClusterName cluster, JobKind kind) => $"{cluster}/{kind.Word()}";

    public AlertState With(ClusterProtection protection)
    {
        var cluster = protection.Cluster.ToString();
        var outages = Outages;
        // A job that failed here may since have succeeded on another machine or in a manual run.
        var seen = Seen.Where(entry => !entry.Value.IsTakenOver(entry.Key, protection))
            .ToDictionary(entry => entry.Key, entry => entry.Value.After(entry.Key, protection));
        if (Outages.GetValueOrDefault(cluster) is { Ended: null } lasting)
        {
            var outage = lasting with { Ended = protection.At };
            outages = Outages.With(cluster, outage);
            seen = seen.ToDictionary(
                entry => entry.Key,
                entry => IsWorkOf(cluster, entry.Key) ? entry.Value.After(outage) : entry.Value
            );
        }

        var before = Seen.GetValueOrDefault(cluster);
        var lateSince = LateSince(before, protection);
        var isExcused =
            outages.GetValueOrDefault(cluster)?.IsFelt(protection.At) == true
            // Without this limit, repeated short outages would suppress the alert indefinitely.
            && protection.At - lateSince < Outage.CatchingUp;

        // The findings of the newest point come from the store, because its backup may have failed in part or run elsewhere.
        var ofPoint = protection.Newest?.Point is { IsDegraded: true } newest
            ? newest.Manifest.Findings.Where(finding => finding.Code != Codes.Point.SourceMissing)
            : [];
        var known = protection.Findings.Select(finding => (finding.Code, finding.Subject)).ToHashSet();
        var alerts = Alert
            .Of(
                cluster,
                protection.Findings.Concat(ofPoint.Where(finding => !known.Contains((finding.Code, finding.Subject))))
            )
            .Where(alert => !isExcused || alert.Code != Codes.Protection.RpoMissed || WasAlerted(before, alert));
        var inspection = new Observation(protection.At, [.. alerts]) { LateSince = lateSince };
        return this with { Outages = outages, Seen = seen.With(cluster, inspection) };
    }

    /// <summary>The store could not be read.</summary>
    public AlertState With(ClusterName cluster, Exception reason, DateTimeOffset now)
    {
        var name = cluster.ToString();
        var started = Outages.GetValueOrDefault(name) is { Ended: null } lasting ? lasting.Started : now;
        // Names the machine, because another one may be able to read the store.
        var why = $"{reason.Message} (seen on {Environment.MachineName})";
        var outage = new Outage(started, null, why, (reason as DrException)?.Hint ?? "");
        return this with { Outages = Outages.With(name, outage) };
    }

    public AlertState With(JobOutcome outcome)
    {
        // An abandoned job gives no information about the cluster.
        if (outcome.IsGivenUp)
        {
            return this;
        }

        var ofKind = SourceOf(outcome.Item.Cluster, outcome.Item.Kind);
        var source = outcome.Item.Namespace is { } space ? $"{ofKind}/{space}" : ofKind;
        var last = Seen.GetValueOrDefault(source);
        if (last?.At > outcome.EndedAt && last.At - outcome.EndedAt < s_betweenInstances)
        {
            // Outcomes from two instances can arrive out of order.
            return this;
        }

        var alerts = JobAlerts
            .Of(outcome, last?.Alerts ?? [])
            .Where(alert => alert.Code != Codes.Schedule.Late || IsNews(outcome));
        // A follow-up comes within minutes, and must not end the alert about a late backup before it is sent.
        var late = outcome.Item.Part is null ? [] : last?.Alerts.Where(alert => alert.Code == Codes.Schedule.Late);
        alerts = alerts.UnionBy(late ?? [], alert => alert.Key);
        var isNight = outcome.IsGood && outcome.Item.Kind is JobKind.Backup or JobKind.Prove;
        return this with
        {
            Seen = Seen.With(source, new Observation(outcome.EndedAt, [.. alerts]) { DueAt = outcome.Item.DueAt }),
            Done = outcome.IsGood ? Done.With(ofKind, outcome.EndedAt) : Done,
            GoodSince = GoodSince ?? (isNight ? outcome.EndedAt : null),
        };
    }

    /// <summary>Records alerts about the service itself. The caller repeats them in each cycle.</summary>
    public AlertState With(string source, DateTimeOffset now, IReadOnlyList<Alert> alerts) =>
        alerts.Count == 0 && Seen.GetValueOrDefault(source) is null or { Alerts.Count: 0 }
            ? this
            : this with
            {
                Seen = Seen.With(source, new Observation(now, alerts)),
            };

    /// <summary>Drops the alerts of processes that stopped reporting, because a dead process never resolves them.</summary>
    public AlertState Living(DateTimeOffset now) =>
        this with
        {
            Seen = Seen.Where(entry =>
                    !entry.Key.StartsWith(OfProcess, StringComparison.Ordinal)
                    || (now - entry.Value.At).Duration() < s_betweenInstances
                )
                .ToDictionary(),
        };

    /// <summary>Drops sources that are no longer monitored, whose alerts would never resolve. The resolution notice gives the reason.</summary>
    public AlertState Only(AlertSources watched)
    {
        var forgotten = Seen.Where(entry => !IsOfService(entry.Key) && !watched.Has(entry.Key))
            .SelectMany(entry => entry.Value.Alerts)
            .Select(alert => alert.Key)
            .ToHashSet();
        return this with
        {
            Seen = Seen.Where(entry => watched.Has(entry.Key)).ToDictionary(),
            Outages = Outages.Where(entry => watched.Has(entry.Key)).ToDictionary(),
            Done = Done.Where(entry => watched.Has(entry.Key)).ToDictionary(),
            Open = Open.ToDictionary(
                entry => entry.Key,
                entry =>
                    entry.Value with
                    {
                        Alert = forgotten.Contains(entry.Key) ? Unwatched(entry.Value.Alert) : entry.Value.Alert,
                        Reported = entry
                            .Value.Reported.Where(reported => watched.Channels.Contains(reported.Key))
                            .ToDictionary(),
                    }
            ),
        };
    }

    /// <summary>Whether the missed backups that this one makes up for have not been reported yet.</summary>
    private bool IsNews(JobOutcome made)
    {
        var cluster = made.Item.Cluster.ToString();
        return made.IsGood
            && Outages.GetValueOrDefault(cluster)?.IsFelt(made.EndedAt) != true
            && !s_whyLate.Any(code => Open.GetValueOrDefault($"{cluster}/{code}")?.Reported.Count > 0);
    }

    // Takes the earlier time: a timestamp from a clock that was ahead would suppress the alert until then.
    private static DateTimeOffset? LateSince(Observation? before, ClusterProtection seen) =>
        seen.Findings.All(finding => finding.Code != Codes.Protection.RpoMissed) ? null
        : before?.LateSince is { } since && since < seen.At ? since
        : seen.At;

    private static bool WasAlerted(Observation? before, Alert alert) =>
        before?.Alerts.Any(earlier => earlier.Key == alert.Key) == true;

    private static bool IsWorkOf(string cluster, string source) =>
        source.StartsWith($"{cluster}/", StringComparison.Ordinal);

    private static bool IsOfService(string source) => source[0] == '(';

    private static Alert Unwatched(Alert alert) =>
        alert with
        {
            Message = $"no longer monitored here because dr.yaml changed; last message: {alert.Message}",
        };
}
