using Dr.Errors;
using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;
using Dr.Runs;
using Dr.Service.Work;

namespace Dr.Service.Pages;

/// <summary>Renders running, finished and scheduled jobs.</summary>
internal static class JobLines
{
    public static Html Running(IReadOnlyList<RunningJob> running, DateTimeOffset now) =>
        running.Count == 0
            ? Html.None
            : $"""<ul class="running" data-live>{running.Select(work => Running(work, now))}</ul>""";

    /// <summary>Shown to all visitors, because a pause is easily forgotten.</summary>
    public static Html Paused(JobPause? pause) =>
        pause is null
            ? Html.None
            : $"""<p class="why">Paused by {pause.Who} since {PageLabels.Exactly(pause.Since)}: no scheduled jobs run.</p>""";

    public static Html Next(IReadOnlyList<JobItem> next, DateTimeOffset now) =>
        next.Count == 0
            ? (Html)$"""<p class="small">Nothing is scheduled.</p>"""
            : $"""
                <ul class="plain">{next.Select(item =>
                    (Html)$"<li>{PageLabels.Of(item.Kind)} of {item.Cluster} {PageLabels.When(item.DueAt, now)}</li>"
                )}</ul>
                """;

    public static Html Ended(IReadOnlyList<JobOutcome> ended, DateTimeOffset now) =>
        ended.Count == 0
            ? (Html)$"""<p class="small">None since this service was started.</p>"""
            : $"""
                <div class="wide" tabindex="0" role="region" aria-label="Ended work"><table>
                <thead><tr><th scope="col">Work</th><th scope="col">Ended</th><th scope="col">Took</th><th scope="col">Result</th></tr></thead>
                <tbody>{ended.Select(outcome => Ended(outcome, now))}</tbody>
                </table></div>
                """;

    private static Html Running(RunningJob work, DateTimeOffset now) =>
        $"""
            <li><b>{PageLabels.Of(work.Item.Kind)} of {work.Item.Subject}</b> for {HumanText.Rough(
                now - work.StartedAt
            )}
            <ul>{work.Steps.Select(Step)}</ul></li>
            """;

    private static Html Step(RunEvent step) =>
        step is { Done: { } done, Total: > 0 and var total }
            ? (Html)
                $"""
                    <li><label>{step.Step} <progress max="{total}" value="{Math.Min(done, total)}"></progress></label>
                    {HumanText.Transfer(done, total, step.BytesPerSecond)}</li>
                    """
            : $"""<li>{step.Step}: {step.Text}{(step.Done is { } some ? $" {HumanText.Size(some)}" : "")}</li>""";

    private static Html Ended(JobOutcome outcome, DateTimeOffset now) =>
        $"""
            <tr><th scope="row">{PageLabels.Of(
                outcome.Item.Kind
            )} of <a href="/clusters/{outcome.Item.Cluster}">{outcome.Item.Subject}</a></th>
            <td>{PageLabels.When(outcome.EndedAt, now)}</td><td>{HumanText.Rough(outcome.EndedAt - outcome.StartedAt)}</td>
            <td><b class="{Tone(outcome.Result.Code)}">{outcome.Result.Code?.Word() ?? "done"}</b> {outcome.Result.Text}
            {Hint(outcome.Result)}{FindingList.InBrief(outcome.Result.Findings)}</td></tr>
            """;

    // The hint is often that of the worst finding, which is shown below.
    private static Html Hint(JobResult result) =>
        result.Findings.Any(finding => finding.Hint == result.Hint) ? Html.None : NextStep.Of(result.Hint);

    private static string Tone(ErrorCode? code) =>
        code switch
        {
            null => "good",
            ErrorCode.Degraded => "warning",
            _ => "critical",
        };
}
