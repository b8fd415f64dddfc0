using System.Text.Json.Serialization;
using Dr.Findings;

namespace Dr.Service.Alerts;

/// <summary>A problem that needs an operator's attention. All findings with the same cluster, application and code form one alert.</summary>
/// <param name="Severity">The highest severity among the findings.</param>
/// <param name="Code">A stable code: that of the finding, or one such as <c>work.backup-failed</c>.</param>
/// <param name="Subject">The cluster; empty if the alert is about the service itself.</param>
/// <param name="Count">The number of findings.</param>
internal sealed record Alert(
    Severity Severity,
    string Code,
    string Subject,
    string Message,
    string Hint = "",
    int Count = 1
)
{
    private const int MaxShown = 10;
    private const int MaxHints = 3;

    /// <summary>Identifies the alert for deduplication.</summary>
    [JsonIgnore]
    public string Key => Application is null ? $"{Subject}/{Code}" : $"{Subject}/{Code}/{Application}";

    /// <summary>The application that it is about, or the name of one of the <see cref="AlertGroups"/>; null if it is about none.</summary>
    public string? Application { get; init; }

    /// <summary>What its findings are about, one on each line. Points are left out, because every night has a new one.</summary>
    public string? About { get; init; }

    /// <summary>The applications that it is about, separated by commas; null if there are none.</summary>
    public string? Namespaces { get; init; }

    /// <summary>One alert for several with the same key. A point repeats what the jobs of its namespaces have reported.</summary>
    public static Alert Merge(IEnumerable<Alert> same)
    {
        var ordered = same.OrderByDescending(alert => (alert.Severity, alert.Count, alert.Message.Length)).ToList();
        var spaces = new HashSet<string>();
        var merged = new List<Alert>();
        foreach (var alert in ordered)
        {
            var own = alert.Namespaces?.Split(", ") ?? [];
            if (merged.Count == 0 || !spaces.IsSupersetOf(own))
            {
                spaces.UnionWith(own);
                merged.Add(alert);
            }
        }

        return ordered[0] with
        {
            Message =
                string.Join('\n', merged.Take(MaxShown).Select(alert => alert.Message))
                + (merged.Count > MaxShown ? $"\nand {merged.Count - MaxShown} more" : ""),
            Count = merged.Sum(alert => alert.Count),
            About = Join("\n", merged.Select(alert => alert.About)),
            Namespaces = Join(", ", spaces.Order(StringComparer.Ordinal)),
        };
    }

    public static IEnumerable<Alert> Of(string subject, IEnumerable<Finding> findings) =>
        from finding in findings
        where finding.IsDegrading
        orderby finding.Severity descending
        group finding by (finding.Code, finding.Application) into same
        select Combine(subject, [.. same]);

    private static Alert Combine(string cluster, IReadOnlyList<Finding> findings)
    {
        // One for each subject first, so that many findings about one source do not displace another source.
        var shown = findings.DistinctBy(finding => finding.Subject).Union(findings).Take(MaxShown).ToList();
        var lines = shown.Select(finding =>
            finding.Subject == cluster || finding.Message.Contains(finding.Subject, StringComparison.Ordinal)
                ? finding.Message
                : $"{finding.Subject}: {finding.Message}"
        );
        var about = shown
            .Select(finding => finding.Subject)
            .Where(name => name != cluster && !RecoveryPointId.TryParse(name, out _))
            .Distinct();
        return new Alert(
            findings[0].Severity,
            findings[0].Code,
            cluster,
            string.Join('\n', lines) + (findings.Count > MaxShown ? $"\nand {findings.Count - shown.Count} more" : ""),
            string.Join(
                '\n',
                shown.Select(finding => finding.Hint).Where(hint => hint.Length > 0).Distinct().Take(MaxHints)
            ),
            findings.Count
        )
        {
            About = Join("\n", about),
            Application = findings[0].Application,
            Namespaces = findings[0].Application,
        };
    }

    private static string? Join(string separator, IEnumerable<string?> parts) =>
        string.Join(separator, parts.OfType<string>().Distinct()) is [_, ..] text ? text : null;
}
