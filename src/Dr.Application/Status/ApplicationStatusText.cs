using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Protection;
using Spectre.Console;

namespace Dr.Application.Status;

/// <summary>The status of applications, for a terminal.</summary>
internal static class ApplicationStatusText
{
    private const int MaxRows = 20;
    private const int MaxBackups = 10;
    private const int MaxKept = 5;

    public static void ShowRows(
        IAnsiConsole console,
        IReadOnlyList<ApplicationStatus> applications,
        DateTimeOffset now,
        bool all
    )
    {
        if (applications.Count == 0)
        {
            return;
        }

        var shown = all ? applications.Count : MaxRows;
        var table = Tables.Create("APPLICATION", ">SIZE", "LOSS", "PROVEN", "RESTORE", "STATE");
        foreach (var application in applications.Take(shown))
        {
            table.Row(
                application.Name,
                HumanText.Size(application.Bytes),
                application.DescribeLoss(now, HumanText.Rough),
                ProvenOf(application, now),
                RestoreOf(application),
                StateOf(application) + (application.Interval is { } interval ? $"; {interval}" : "")
            );
        }

        console.WriteLine();
        console.Write(table);
        if (applications.Skip(shown).ToList() is [_, ..] rest)
        {
            console.WriteLine(
                $"and {rest.Count} more, {rest.Count(application => application.State == ProtectionState.Protected)} of them protected; --all lists them"
            );
        }

        console.WriteLine($"For details and commands, add -n {applications[0].Name}");
    }

    public static void ShowKept(IAnsiConsole console, IReadOnlyList<KeptState> kept, bool all) =>
        Section(
            console,
            KeptStateText.Heading,
            kept.Select(state => (state.Name, state.Describe())),
            all ? null : MaxKept
        );

    public static void ShowExtra(IAnsiConsole console, IReadOnlyList<ExtraData> extra, bool all) =>
        Section(
            console,
            "Kept beyond the retention",
            extra.Select(data => (data.Name, $"{HumanText.Size(data.Bytes)}; {data.Why}")),
            all ? null : MaxKept
        );

    public static void Show(IAnsiConsole console, ApplicationReport report, bool all)
    {
        var (now, cluster, application, timeline) = report;
        console.Heading($"{application.Name} in {cluster}: {StateOf(application)}");
        console.Facts(
            ("size", HumanText.Size(application.Bytes)),
            ("loss", application.DescribeLoss(now, HumanText.Rough)),
            ("proven", ProvenOf(application, now)),
            ("restore time", RestoreOf(application))
        );
        if (application.Interval is { } interval)
        {
            console.WriteLine($"It is {interval} instead of hourly, because {interval.Reason}.");
        }

        console.Findings(application.Findings);
        var databases = application
            .Databases.OrderBy(database => database.Failure is null)
            .ThenBy(database => database.NotChecked is null);
        Section(
            "Claims",
            application
                .Claims.OrderBy(claim => claim.IsLeftOut)
                .ThenBy(claim => claim.Moment)
                .Select(claim => (claim.Name, Describe(claim, now))),
            MaxRows
        );
        Section("Databases", ListedDatabase.Of(databases).SelectMany(database => database.ToLines(now)), MaxRows);
        Section(
            "Rollbacks",
            application.Rollbacks.Select(rollback => (HumanText.Time(rollback.StartedAt), rollback.Describe())),
            MaxKept
        );
        Section(
            "Any moment, with --at",
            timeline
                .Windows.OrderByDescending(window => window.Until)
                .Select(window => (window.Source, $"{window}{(window.Gap is { } gap ? $"; ends because {gap}" : "")}")),
            MaxBackups
        );
        Section(
            "Backups",
            report.BackupsToShow().Select(backup => (ApplicationCommands.OptionOf(backup), Describe(backup, now))),
            MaxBackups
        );

        ShowKept(console, timeline.Kept, all);
        // A wrapped command cannot be copied.
        console.Profile.Width = short.MaxValue;
        console.Heading("Commands");
        foreach (var command in report.Commands)
        {
            console.MarkupLineInterpolated($"[grey]# {command.Purpose}[/]");
            console.WriteLine(TerminalText.Escape(command.CommandLine));
        }

        void Section(string heading, IEnumerable<(string, string)> rows, int most) =>
            ApplicationStatusText.Section(console, heading, rows, all ? null : most);
    }

    /// <param name="most">Null for all rows.</param>
    private static void Section(IAnsiConsole console, string heading, IEnumerable<(string, string)> rows, int? most)
    {
        if (rows.ToList() is [_, ..] lines)
        {
            console.Heading(heading);
            console.Facts(
                lines.Count > most
                    ? [.. lines.Take(most.Value), ($"and {lines.Count - most} more", "--all lists them")]
                    : lines
            );
        }
    }

    private static string Describe(StoredClaim claim, DateTimeOffset now) =>
        claim.Moment is { } moment
            ? $"{HumanText.Size(claim.Bytes)}, {HumanText.Count(claim.Files, "file")}, {Ago(moment, now)}; {claim.Copy}"
            : $"{(claim.IsLeftOut ? "left out" : "NO BACKUP")}: {claim.Copy}";

    private static string Describe(ApplicationBackup backup, DateTimeOffset now) =>
        $"{Ago(backup.Time, now)}, {HumanText.Size(backup.Bytes)}, {(backup is { Problem: { } problem, HasOnlyFiles: false } ? $"WARNING: {problem}" : backup.Problem ?? backup.Kind)}";

    private static string StateOf(ApplicationStatus application) =>
        application.State switch
        {
            ProtectionState.Protected => "protected",
            ProtectionState.Attention => $"attention: {application.Problem}",
            _ => $"NOT PROTECTED: {application.Problem}",
        };

    private static string ProvenOf(ApplicationStatus application, DateTimeOffset now) =>
        application.ProvenAt is { } time ? Ago(time, now) : "not yet";

    private static string RestoreOf(ApplicationStatus application) =>
        application.RestoreSeconds is { } seconds ? HumanText.Rough(TimeSpan.FromSeconds(seconds)) : "unknown";

    private static string Ago(DateTimeOffset time, DateTimeOffset now) =>
        $"{HumanText.Rough(now > time ? now - time : TimeSpan.Zero)} ago";
}
