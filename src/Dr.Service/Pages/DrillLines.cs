using Dr.Drills;
using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;

namespace Dr.Service.Pages;

/// <summary>A table of drills, from their evidence.</summary>
internal static class DrillLines
{
    public static Html Of(IReadOnlyList<DrillReport> drills, DateTimeOffset now) =>
        drills.Count == 0
            ? (Html)$"""<p class="small">No drills yet.</p>"""
            : $"""
                <div class="wide" tabindex="0" role="region" aria-label="Drills"><table>
                <thead><tr><th scope="col">Drill</th><th scope="col">When</th><th scope="col">Took</th><th scope="col">Result</th></tr></thead>
                <tbody>{drills.OrderByDescending(drill => drill.At).Select(drill => Row(drill, now))}</tbody>
                </table></div>
                """;

    private static Html Row(DrillReport drill, DateTimeOffset now) =>
        $"""
            <tr><th scope="row"><a href="/clusters/{drill.Cluster}">{drill.Cluster}</a></th>
            <td>{PageLabels.When(drill.At, now)}</td><td>{HumanText.Rough(TimeSpan.FromSeconds(drill.Seconds))}</td>
            <td><b class="{Tone(drill.Outcome)}">{drill.Outcome.Word()}</b>
            {drill.Point} in a {drill.Place.Word()} on {drill.By.Host}:
            <a href="{EvidenceRoutes.AddressOf(drill)}">evidence</a>
            {drill.Findings.Where(finding => finding.IsDegrading).Select(finding =>
                (Html)$"""<p class="hint">{finding.Message}</p>"""
            )}</td></tr>
            """;

    private static string Tone(DrillOutcome outcome) =>
        outcome switch
        {
            DrillOutcome.Passed => "good",
            DrillOutcome.Incomplete => "warning",
            _ => "critical",
        };
}
