using System.Text;
using Dr.Application.Status;
using Dr.Drills;
using Dr.Findings;
using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;

namespace Dr.Application.Drills;

/// <summary>Renders a drill report as one self-contained HTML file, for screen or print. Pure.</summary>
public static class DrillPage
{
    /// <param name="past">The earlier drills, newest first.</param>
    public static byte[] Render(DrillReport drill, IReadOnlyList<DrillReport> past) =>
        Encoding.UTF8.GetBytes(Page(drill, past).ToString());

    private static Html Page(DrillReport drill, IReadOnlyList<DrillReport> past) =>
        $"""
            <!doctype html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
            <title>Restore drill of {drill.Cluster}, {Day(drill.At)}</title>
            <style>
            {Style()}</style>
            </head>
            <body>
            <header>
            <div><h1>Restore drill of {drill.Cluster}</h1><p>{Moment(drill.At)}</p></div>
            {Badge(drill.Outcome)}
            </header>
            <p class="lead">{Summary(drill)}</p>
            {Figures(drill)}
            {Section("What was proven", Covered(drill))}
            {Section("What was not tried", NotCovered(drill))}
            {Applications(drill)}{Section("Databases", Databases(drill))}
            {Section("Findings", Findings(drill))}
            {Section("Time of each step", drill.Steps.Count == 0 ? null : StepChart.Draw(drill.Steps))}
            {Section("Compared with earlier drills", History(drill, past))}
            {Section("Versions", Versions(drill))}
            {Section("Details", Facts(drill))}
            {Footer(drill)}
            </body>
            </html>

            """;

    private static Html Style()
    {
        using var stream = typeof(DrillPage).Assembly.GetManifestResourceStream("drill.css")!;
        using var reader = new StreamReader(stream);
        return Html.Trusted(reader.ReadToEnd());
    }

    private static Html Badge(DrillOutcome outcome) =>
        outcome switch
        {
            DrillOutcome.Passed => $"""<span class="outcome good">✓ Passed</span>""",
            DrillOutcome.Incomplete => $"""<span class="outcome warn">◐ Incomplete</span>""",
            _ => $"""<span class="outcome bad">✕ Failed</span>""",
        };

    private static Html Summary(DrillReport drill)
    {
        var place =
            drill.Place == DrillPlace.Sandbox
                ? $"onto servers in a sandbox of {drill.By.Host}"
                : $"onto {HumanText.Count(drill.Machines.Count, "rehearsal machine")}";
        Html outcome = drill.Outcome switch
        {
            DrillOutcome.Passed => $"All of its data was restored and matches what was captured.",
            DrillOutcome.Incomplete => $"Not all of its data was tested and compared: see what is missing below.",
            _ => $"<strong>The drill failed.</strong> The findings say why, and what to do next.",
        };
        Html point = $"recovery point <code>{drill.Point}</code>, captured {Moment(drill.CapturedAt)},";
        return (drill.RestoreSeconds, drill.Outcome) switch
        {
            (null, _) => $"The restore of the {point} {place} did not finish. {outcome}",
            // A restore that ended with an error has a time too.
            (_, DrillOutcome.Failed) => $"Dr tried to restore the {point} {place}. {outcome}",
            _ => $"The {point} was restored {place}. {outcome}",
        };
    }

    private static Html Figures(DrillReport drill)
    {
        var took = drill.RestoreSeconds is { } seconds ? Duration(seconds) : "none";
        var predicted = drill.PredictedSeconds is { } all ? $"about {Duration(all)} with all volumes; " : "";
        var within =
            drill.RestoreSeconds is null ? "it did not finish"
            : (drill.PredictedSeconds ?? drill.RestoreSeconds) <= drill.WantedSeconds
                ? $"allowed: {Ticks.Text(drill.WantedSeconds)}"
            : $"TOO LONG: the limit is {Ticks.Text(drill.WantedSeconds)}";
        return $"""
            <dl class="figures">
            <div><dt>Restore took</dt><dd>{took}<small>{predicted}{within}</small></dd></div>
            <div><dt>Age of the data</dt><dd>{HumanText.Age(
                drill.At - drill.CapturedAt
            )}<small>what a disaster would have lost</small></dd></div>
            <div><dt>Whole drill</dt><dd>{Duration(
                drill.Seconds
            )}<small>every stored byte read and opened first</small></dd></div>
            <div><dt>Findings</dt><dd>{drill.Findings.Count(finding =>
                finding.IsDegrading
            )}<small>that need attention</small></dd></div>
            </dl>
            """;
    }

    private static Html Covered(DrillReport drill) =>
        drill.Covered.Count == 0
            ? (Html)$"<p>Nothing.</p>"
            : Table(["Part", "Seen"], drill.Covered.Select(part => Cells(part.Part, part.Text)));

    private static Html? NotCovered(DrillReport drill) =>
        drill.NotCovered.Count == 0
            ? null
            : Table(["Part", "Why"], drill.NotCovered.Select(part => Cells(part.What, part.Why)));

    private static Html Applications(DrillReport drill) =>
        Section(
            "Applications",
            drill.Applications is null
                ? null
                : Table(
                    ["", "Result"],
                    ApplicationText
                        .Lines(drill.ControlPlaneSeconds, drill.Applications)
                        .Select(line => Cells(line.Name, line.Text))
                )
        );

    private static Html? Databases(DrillReport drill) =>
        drill.Databases is { } databases
            ? Table(
                ["Database", "Engine", "Copy", "Check"],
                databases.Select(database =>
                    Cells(database.Name, database.DescribeEngine(), database.Copy, database.DescribeChecks())
                )
            )
            : null;

    private static Html? Findings(DrillReport drill) =>
        drill.Findings.Count == 0
            ? null
            : Table(
                ["Severity", "Finding"],
                drill
                    .Findings.OrderByDescending(finding => finding.Severity)
                    .Select(finding => (IEnumerable<Html>)[$"{finding.Severity}", Text(finding)])
            );

    private static Html Text(Finding finding)
    {
        var hint = finding.Hint.Length == 0 ? Html.None : $"""<span class="hint">Next: {finding.Hint}</span>""";
        return $"{finding.Message}{hint}<code class=\"hint\">{finding.Code}</code>";
    }

    private static Html History(DrillReport drill, IReadOnlyList<DrillReport> past)
    {
        if (past.Count == 0)
        {
            return $"<p>This is the first drill in the store.</p>";
        }

        var changes = drill.Before?.Deviations ?? [];
        var chart = HistoryChart.Draw([.. past.Reverse(), drill]);
        var rows = changes.Select(change => Cells(change.Step, Took(change.Before), Took(change.Now)));
        return changes.Count == 0
            ? (Html)$"{chart}<p>No step took clearly longer or shorter than in the previous drill.</p>"
            : $"{chart}{Table(["Step", ">Then", ">Now"], rows)}";
    }

    private static Html? Versions(DrillReport drill) =>
        drill.Versions.Count == 0
            ? null
            : Table(["Server", "Version"], drill.Versions.Select(pair => Cells(pair.Key, pair.Value)));

    private static Html Facts(DrillReport drill) =>
        Table(
            ["", ""],
            [
                Cells("Run by", $"{drill.HeldBy} on {drill.By.Host}"),
                Cells("Program", $"{drill.By.Program} {drill.By.Version}"),
                .. drill.Machines.Count == 0 ? [] : new[] { Cells("Machines", string.Join(", ", drill.Machines)) },
                Cells("Recovery point", $"{drill.Point}"),
                Cells("Its manifest", $"{drill.ManifestDigest}"),
            ]
        );

    private static Html Footer(DrillReport drill)
    {
        var name = $"{drill.At.UtcDateTime:yyyyMMdd'T'HHmmssfff'Z'}-drill";
        return $"""
            <footer>
            <p>This page and its source report are in the store under <code>{drill.Cluster}/drills/</code>, each with an Ed25519 signature. To verify the report, use the public key and OpenSSL 3:</p>
            <pre><code>openssl pkeyutl -verify -pubin -inkey trusted.pem -rawin -in {name}.json -sigfile {name}.json.sig</code></pre>
            </footer>
            """;
    }

    private static Html Section(string title, Html? content) =>
        content is null ? Html.None : $"<section>\n<h2>{title}</h2>\n{content}</section>\n";

    // A title that begins with > marks a column of numbers.
    private static Html Table(IReadOnlyList<string> titles, IEnumerable<IEnumerable<Html>> rows)
    {
        var head = titles.Select(title =>
            title is ['>', .. var name] ? (Html)$"""<th class="number">{name}</th>""" : $"<th>{title}</th>"
        );
        var body = rows.Select(row => (Html)$"<tr>{row.Zip(titles, Cell)}</tr>\n");
        return $"<table>\n<thead><tr>{head}</tr></thead>\n<tbody>\n{body}</tbody>\n</table>\n";

        static Html Cell(Html content, string title) =>
            title.StartsWith('>') ? (Html)$"""<td class="number">{content}</td>""" : $"<td>{content}</td>";
    }

    private static IEnumerable<Html> Cells(params string[] cells) => cells.Select(cell => (Html)$"{cell}");

    private static string Took(double? seconds) => seconds is { } known ? Duration(known) : "not there";

    private static string Duration(double seconds) => HumanText.Duration(TimeSpan.FromSeconds(seconds));

    private static string Day(DateTimeOffset time) => $"{time.UtcDateTime:d MMMM yyyy}";

    private static string Moment(DateTimeOffset time) => $"{time.UtcDateTime:d MMMM yyyy, HH:mm} UTC";
}
