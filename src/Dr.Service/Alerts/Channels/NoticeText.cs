using System.Globalization;
using Dr.Application.Runbooks;

namespace Dr.Service.Alerts.Channels;

/// <summary>Formats alerts as text: the cluster, the problem, the next step and the runbook.</summary>
/// <param name="runbooks">The base URL of the runbooks; null to use their paths in the repository.</param>
internal sealed class NoticeText(Uri? runbooks)
{
    // Longer messages are not read, so further alerts are only named. The web interface has their details.
    private const int Most = 20;

    public static string Subject(IReadOnlyList<Notice> notices)
    {
        var open = notices.Where(notice => !notice.IsOver).ToList();
        var reported = open.Count > 0 ? open : notices;
        var worst = open.Count > 0 ? open[0].Alert.Severity.Word() : "over";
        var more = reported.Count > 1 ? $" and {reported.Count - 1} more" : "";
        return $"[dr] {worst}: {About(reported[0].Alert)}{more}";
    }

    public string Body(IReadOnlyList<Notice> notices)
    {
        var blocks = notices.Take(Most).Select(Block);
        var rest =
            notices.Count > Most
                ?
                [
                    $"and {notices.Count - Most} more: {string.Join("; ", notices.Skip(Most).Select(notice => $"{About(notice.Alert)}{(notice.IsOver ? " (over)" : "")}"))}",
                ]
                : Array.Empty<string>();
        return string.Join("\n\n", blocks.Concat(rest));
    }

    public string RunbookOf(Alert alert)
    {
        var page = RunbookPage.Of(alert.Code);
        return runbooks is null ? $"runbooks/{page}" : $"{runbooks.ToString().TrimEnd('/')}/{page}";
    }

    private string Block(Notice notice)
    {
        var alert = notice.Alert;
        return notice.OverSince is { } over
            ? $"OVER since {Time(over)}: {About(alert)}\n{alert.Message}"
            : string.Join(
                '\n',
                new[]
                {
                    $"{alert.Severity.Word().ToUpperInvariant()} since {Time(notice.Since)}: {About(alert)}",
                    alert.Message,
                    alert.Hint.Length > 0 ? $"next step: {alert.Hint}" : null,
                    $"runbook: {RunbookOf(alert)}",
                }.OfType<string>()
            );
    }

    private static string About(Alert alert) =>
        alert.Subject.Length > 0 ? $"{alert.Subject}, {alert.Code}" : alert.Code;

    private static string Time(DateTimeOffset time) =>
        time.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);
}
