using Dr.Application.Configuration;
using Dr.Findings;
using Dr.Json;
using Dr.Service.Work;

namespace Dr.Service.Alerts.Channels;

/// <summary>Prometheus Alertmanager, API v2. Alertmanager does its own routing and repetition.</summary>
internal sealed class AlertmanagerChannel(
    AlertChannelOptions options,
    Webhook webhook,
    NoticeText text,
    TimeProvider clock
) : IAlertChannel
{
    private const string Path = "api/v2/alerts";

    // Alertmanager loses its open alerts on a restart, so they are resent regularly.
    private static readonly TimeSpan s_repeat = TimeSpan.FromMinutes(5);

    public string Name => options.Name;

    public Severity From => options.From;

    public TimeSpan Repeat => s_repeat;

    public Task SendAsync(IReadOnlyList<Notice> notices, CancellationToken cancellationToken)
    {
        var now = clock.GetUtcNow();
        return webhook.SendAsync(
            HttpMethod.Post,
            Path,
            DrJson.ToBytes(notices.SelectMany(notice => Documents(notice, now))),
            cancellationToken
        );
    }

    /// <summary>Posts an empty list of alerts, which is valid and triggers no notification.</summary>
    public async Task<string> ReachAsync(CancellationToken cancellationToken)
    {
        await webhook.SendAsync(HttpMethod.Post, Path, "[]"u8.ToArray(), cancellationToken);
        return "accepts alerts";
    }

    private IEnumerable<object> Documents(Notice notice, DateTimeOffset now)
    {
        var alert = notice.Alert;
        yield return Document(notice, alert, notice.OverSince ?? now + notice.Lasts);
        // Severity is a label, so a change creates a new alert, and the old one must be resolved.
        if (notice.ReportedAs is { } before && before != alert.Severity)
        {
            // Not the current time: if Alertmanager's clock is behind, that is in its future, and it keeps the previous end time.
            yield return Document(notice, alert with { Severity = before }, notice.OverSince ?? notice.Since);
        }
    }

    private object Document(Notice notice, Alert alert, DateTimeOffset endsAt)
    {
        var labels = new Dictionary<string, string>
        {
            ["alertname"] = alert.Code,
            ["severity"] = alert.Severity.Word(),
            ["service"] = ServiceIdentity.Name,
        };
        if (alert.Subject.Length > 0)
        {
            labels["cluster"] = alert.Subject;
        }

        if (alert.Application is { } application)
        {
            labels["application"] = application;
        }
        var annotations = new Dictionary<string, string>
        {
            ["summary"] = alert.Message,
            ["description"] = alert.Hint,
            ["runbook_url"] = text.RunbookOf(alert),
        };

        // The members of a group may change, and the labels identify the alert.
        if (alert.Namespaces is { } namespaces)
        {
            annotations["namespaces"] = namespaces;
        }

        return new
        {
            labels,
            annotations,
            startsAt = notice.Since,
            endsAt,
        };
    }
}
