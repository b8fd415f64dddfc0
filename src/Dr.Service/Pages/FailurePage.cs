using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;
using Dr.Runs;
using Dr.Service.Status;
using Dr.Service.Watching;

namespace Dr.Service.Pages;

/// <summary>The page of one failed backup: its cause and the log of its steps.</summary>
internal static class FailurePage
{
    public static Html Of(ClusterStatus cluster, FailedBackup failure)
    {
        var took = HumanText.Rough(failure.EndedAt - failure.StartedAt);
        var attempts = failure.Attempts > 1 ? $" It is the last of {failure.Attempts} attempts with this cause." : "";
        return $"""
            <h1>Failed backup</h1>
            <p>This backup of <a href="/clusters/{cluster.Name}">{cluster.Name}</a> started at
            {PageLabels.Exactly(failure.StartedAt)} UTC and failed after <span class="whole">{took}</span>.{attempts}</p>
            <ul class="findings"><li class="critical"><p><b>Cause:</b> {failure.Cause}</p>{NextStep.Of(
                failure.Hint
            )}</li></ul>
            <section><h2>Log</h2>{Log(failure.Log)}</section>
            """;
    }

    private static Html Log(IReadOnlyList<StepLogLine> lines)
    {
        var note = lines.Count < StepLog.MaxLines ? "" : $" At most {StepLog.MaxLines} lines are kept.";
        return lines.Count == 0
            ? (Html)$"<p>The backup failed before its first step.</p>"
            : $"""<ol class="log">{lines.Select(Line)}</ol><p class="small">Times are UTC.{note}</p>""";
    }

    private static Html Line(StepLogLine line) =>
        $"""
            <li><span class="small">{line.At.UtcDateTime:HH:mm:ss}</span>
            <span><code>{line.Step}</code> {Label(line.Kind)} {line.Text}</span></li>
            """;

    private static Html Label(RunEventKind kind) =>
        kind switch
        {
            RunEventKind.Started => $"<b>started</b>",
            RunEventKind.Ended => $"""<b class="good">done</b>""",
            RunEventKind.Failed => $"""<b class="critical">failed</b>""",
            _ => Html.None,
        };
}
