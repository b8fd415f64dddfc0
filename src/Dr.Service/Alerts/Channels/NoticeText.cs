using System.Globalization;
using System.Net;
using Dr.Application.Configuration;
using Dr.Application.Runbooks;

namespace Dr.Service.Alerts.Channels;

/// <summary>Formats alerts as text: the cluster, the problem, the next step and the runbook.</summary>
/// <param name="runbooks">The base URL of the runbooks.</param>
internal sealed class NoticeText(Uri runbooks)
{
    // Longer messages are not read, so further alerts are only named. The web interface has their details.
    private const int Most = 20;
    private const int MaxNamespaces = 3;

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

    /// <summary>By default, alerts link to the runbooks that this service serves.</summary>
    public static NoticeText For(DrConfiguration configuration)
    {
        var own = new UriBuilder(configuration.Service.Listen) { Path = "runbooks" };
        if (own.Host is "0.0.0.0" or "[::]")
        {
            own.Host = Dns.GetHostName();
        }

        return new(configuration.Alerts.Runbooks ?? own.Uri);
    }

    public string RunbookOf(Alert alert) => $"{runbooks.ToString().TrimEnd('/')}/{RunbookPage.Of(alert.Code)}";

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
        alert.Subject.Length > 0 ? $"{alert.Subject}, {alert.Code}{Where(alert)}" : alert.Code;

    private static string Where(Alert alert) =>
        alert.Namespaces?.Split(", ") switch
        {
            null => "",
            { Length: <= MaxNamespaces } => $" in {alert.Namespaces}",
            var many => $" in {string.Join(", ", many[..MaxNamespaces])} and other namespaces",
        };

    private static string Time(DateTimeOffset time) =>
        time.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);
}
