using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Protection;
using Spectre.Console;

namespace Dr.Application.Status;

/// <summary>The result of <c>status -n</c>, for a terminal: one screen, or everything.</summary>
internal static class ApplicationReportText
{
    // What a line has beside its label.
    private const int ValueWidth = SmallTerminal.Columns - 14;

    // The first of these that fits on a screen is shown.
    private static readonly Amount[] s_amounts =
    [
        new(5, 3, 6),
        new(3, 3, 4),
        new(3, 2, 3),
        new(3, 2, 2),
        new(2, 1, 1),
        new(1, 0, 1),
    ];

    // The commands that are left out last come first.
    private static readonly string[] s_commands = [" rollback ", " backup ", " history "];

    public static void Show(IAnsiConsole console, ApplicationReport report, bool all)
    {
        if (all)
        {
            ShowAll(console, report);
            return;
        }

        var amount = s_amounts.FirstOrDefault(amount => SmallTerminal.Fits(trial => ShowBrief(trial, report, amount)));
        ShowBrief(console, report, amount ?? s_amounts[^1]);
    }

    private static void ShowBrief(IAnsiConsole console, ApplicationReport report, Amount amount)
    {
        var (now, _, application, timeline) = report;
        var backups = report.BackupsToShow();
        var windows = timeline.Windows.OrderByDescending(window => window.Until).DistinctBy(window => window.Source);
        var moments = windows.Take(amount.Windows).Select(window => $"{window}: {window.Source}").ToList();
        if (moments.Count > 0 && windows.Count() - moments.Count is > 0 and var others)
        {
            moments[^1] += $", and {others} more";
        }

        List<(string, string)> facts =
        [
            .. FactsOf(application, now),
            .. OneLine("claims", ClaimsOf(application).Select(Name)),
            .. OneLine("databases", DatabasesOf(application).Select(Name)),
            .. OneLine(
                "also kept",
                application.Deleted is null ? timeline.Kept.Select(state => $"{state.Name} ({state.Why})") : []
            ),
            .. Labelled("last run", application.Rollbacks.Take(1).Select(Describe)),
            .. Labelled("any moment", moments),
            .. Labelled("backups", backups.Take(amount.Backups).Select(backup => InOneLine(backup, now))),
        ];
        ShowHeading(console, report);
        console.Unwrapped(() => console.Facts(facts));
        console.WriteLine(
            $"For all details{(backups.Count > amount.Backups ? $" and all {backups.Count} backups" : "")}, add --all"
        );
        console.WriteLine();
        var commands = UndoOf(application).Concat(report.Commands).ToList();
        foreach (var command in commands.Intersect(commands.OrderBy(RankOf).Take(amount.Commands)))
        {
            console.Command(command);
        }

        console.Findings(application.Findings);
    }

    private static void ShowAll(IAnsiConsole console, ApplicationReport report)
    {
        var (now, _, application, timeline) = report;
        ShowHeading(console, report);
        console.Facts([.. FactsOf(application, now)]);
        Section("Claims", ClaimsOf(application).Select(claim => (claim.Name, Describe(claim, now))));
        Section("Databases", DatabasesOf(application).SelectMany(database => database.ToLines(now)));
        Section(
            "Rollbacks",
            application.Rollbacks.Select(rollback => (HumanText.Time(rollback.StartedAt), rollback.Describe()))
        );
        Section(
            "Any moment, with --at",
            timeline
                .Windows.OrderByDescending(window => window.Until)
                .Select(window => (window.Source, $"{window}{(window.Gap is { } gap ? $"; ends because {gap}" : "")}"))
        );
        Section(
            "Backups",
            report.BackupsToShow().Select(backup => (ApplicationCommands.OptionOf(backup), Describe(backup, now)))
        );
        ApplicationStatusText.ShowKept(console, timeline.Kept, [], all: true);
        console.Heading("Commands");
        foreach (var command in report.Commands)
        {
            console.Command(command);
        }

        console.Findings(application.Findings);

        void Section(string heading, IEnumerable<(string, string)> rows) =>
            ApplicationStatusText.Section(console, heading, rows, null);
    }

    private static void ShowHeading(IAnsiConsole console, ApplicationReport report)
    {
        var application = report.Application;
        var state = application.Deleted is null ? ApplicationStatusText.StateOf(application) : "DELETED";
        console.Heading($"{application.Name} in {report.Cluster}: {state}");
    }

    private static IEnumerable<(string, string)> FactsOf(ApplicationStatus application, DateTimeOffset now)
    {
        if (application.Deleted is { Backup: var last } deleted)
        {
            yield return (
                "last backup",
                $"{ApplicationStatusText.Ago(last.Time, now)}, {HumanText.Size(last.Bytes)}, {deleted.DescribeEnd()}"
            );
            yield break;
        }

        yield return ("loss", application.DescribeLoss(now, HumanText.Rough));
        yield return ("proven", ApplicationStatusText.ProvenOf(application, now));
        yield return (
            "restore time",
            RestoreTimeText.Of(application) is var (figure, basis) ? $"{figure} ({basis})" : "unknown"
        );
        if (application.Interval is { } interval)
        {
            yield return ("schedule", $"{interval} instead of hourly, because {interval.Reason}");
        }
    }

    private static IEnumerable<StoredClaim> ClaimsOf(ApplicationStatus application) =>
        application.Claims.OrderBy(claim => claim.IsLeftOut).ThenBy(claim => claim.Moment);

    private static IReadOnlyList<ListedDatabase> DatabasesOf(ApplicationStatus application) =>
        ListedDatabase.Of(
            application
                .Databases.OrderBy(database => database.Failure is null)
                .ThenBy(database => database.NotChecked is null)
        );

    private static IEnumerable<Example> UndoOf(ApplicationStatus application) =>
        application.Rollbacks is [{ CanBeUndone: true } last, ..] ? [new(last.Undo, "Undo the last run")] : [];

    private static int RankOf(Example command) =>
        s_commands.TakeWhile(word => !command.CommandLine.Contains(word, StringComparison.Ordinal)).Count();

    private static IEnumerable<(string, string)> OneLine(string label, IEnumerable<string> items) =>
        items.ToList() is [_, ..] all ? [(label, SmallTerminal.Join(all, ValueWidth))] : [];

    private static IEnumerable<(string, string)> Labelled(string label, IEnumerable<string> lines) =>
        lines.Select((line, index) => (index == 0 ? label : "", line));

    private static string Name(StoredClaim claim)
    {
        var missing = claim.IsLeftOut ? "left out" : "NO BACKUP";
        return $"{Path.GetFileName(claim.Name)} ({(claim.Moment is null ? missing : HumanText.Size(claim.Bytes))})";
    }

    private static string Name(ListedDatabase database) =>
        database.Members switch
        {
            [{ Failure: not null } only] => $"{database.Name} ({only.DescribeEngine()}, DAMAGED)",
            [{ NotChecked: not null } only] => $"{database.Name} ({only.DescribeEngine()}, NOT CHECKED)",
            [var only] => $"{database.Name} ({only.DescribeEngine()})",
            _ => $"{database.Name} ({database.Summary})",
        };

    private static string InOneLine(ApplicationBackup backup, DateTimeOffset now)
    {
        var brief = backup.HasOnlyFiles ? backup with { Problem = "files only, not for rollback" } : backup;
        var line = $"{ApplicationCommands.OptionOf(backup), -30}  {Describe(brief, now)}";
        return line.Length <= ValueWidth ? line : $"{line[..(ValueWidth - 1)]}…";
    }

    private static string Describe(RollbackRecord rollback)
    {
        var kind = rollback.IsOfData ? "restore of the data" : "rollback";
        return $"the {(rollback.Undoes is null ? kind : "undo")} of {HumanText.Time(rollback.StartedAt)} {rollback.DescribeState()}";
    }

    private static string Describe(StoredClaim claim, DateTimeOffset now) =>
        claim.Moment is { } moment
            ? $"{HumanText.Size(claim.Bytes)}, {HumanText.Count(claim.Files, "file")}, {ApplicationStatusText.Ago(moment, now)}; {claim.Copy}"
            : $"{(claim.IsLeftOut ? "left out" : "NO BACKUP")}: {claim.Copy}";

    private static string Describe(ApplicationBackup backup, DateTimeOffset now) =>
        $"{ApplicationStatusText.Ago(backup.Time, now)}, {HumanText.Size(backup.Bytes)}, {(backup is { Problem: { } problem, HasOnlyFiles: false } ? $"WARNING: {problem}" : backup.Problem ?? backup.Kind)}";

    private sealed record Amount(int Backups, int Windows, int Commands);
}
