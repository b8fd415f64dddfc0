using Dr.Findings;

namespace Dr.Service.Alerts;

/// <summary>Computes the current alerts without duplicates. A symptom is suppressed while its cause is reported. Pure.</summary>
internal static class AlertRules
{
    private const int Named = 3;

    public static IReadOnlyList<Alert> Evaluate(AlertState memory)
    {
        var observed = memory.Seen.SelectMany(source =>
            source.Value.Alerts.Where(alert => !IsConsequence(memory, source.Key, source.Value, alert))
        );
        var distinct = Store(memory)
            .Concat(observed)
            .Where(alert => !IsSummary(memory, alert))
            .GroupBy(alert => alert.Key)
            .Select(Alert.Merge);
        return [.. AlertGroups.Join(distinct, memory.Open)];
    }

    /// <summary>One alert for all clusters in the store.</summary>
    public static IEnumerable<Alert> Store(AlertState memory)
    {
        var gone = memory
            .Outages.Where(entry => entry.Value.Ended is null)
            .OrderBy(entry => entry.Value.Started)
            .ToList();
        if (gone.Count == 0)
        {
            yield break;
        }

        var names = string.Join(", ", gone.Take(Named).Select(entry => entry.Key));
        var more = gone.Count > Named ? $" and {gone.Count - Named} more" : "";
        yield return new Alert(
            Severity.Critical,
            Codes.Store.Unreadable,
            "",
            $"the recovery points of {names}{more} cannot be read: {gone[0].Value.Reason}",
            gone[0].Value.Hint
        );
    }

    // Only job failures are suppressed: a store outage does not cause a job's findings.
    private static bool IsConsequence(AlertState memory, string source, Observation seen, Alert alert) =>
        (
            JobAlerts.IsFailure(alert)
            && (seen.IsByOutage || memory.Outages.GetValueOrDefault(alert.Subject)?.Explains(seen.At) == true)
        )
        || (
            (source == $"{alert.Subject}/verify" || source == $"{alert.Subject}/prove")
            && alert is { Severity: Severity.Critical, Application: null }
            && Reports(memory, alert.Subject, Codes.Protection.Suspect)
        );

    // The backup's own findings already explain why the point is degraded.
    private static bool IsSummary(AlertState memory, Alert alert) =>
        alert.Code == Codes.Protection.Degraded
        && memory.Seen.GetValueOrDefault($"{alert.Subject}/backup") is { Alerts.Count: > 0 };

    private static bool Reports(AlertState memory, string cluster, string code) =>
        memory.Seen.GetValueOrDefault(cluster)?.Alerts.Any(alert => alert.Code == code) == true;
}
