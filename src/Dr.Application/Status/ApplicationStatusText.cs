using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Protection;
using Spectre.Console;

namespace Dr.Application.Status;

/// <summary>The status of applications, for a terminal.</summary>
internal static class ApplicationStatusText
{
    private const int MaxRows = 15;
    private const int MaxDeleted = 3;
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
                RestoreTimeText.Of(application)?.Figure ?? "unknown",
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

    public static void ShowKept(
        IAnsiConsole console,
        IReadOnlyList<KeptState> kept,
        IReadOnlyList<DeletedApplication> deleted,
        bool all
    )
    {
        foreach (var states in KeptStateText.ByHeading(kept, deleted))
        {
            Section(console, states.Key, states.Select(state => (state.Name, state.Describe())), all ? null : MaxKept);
        }
    }

    /// <param name="options">See <see cref="ApplicationCommands.OptionsFor"/>.</param>
    public static void ShowDeleted(
        IAnsiConsole console,
        IReadOnlyList<DeletedApplication> deleted,
        DateTimeOffset now,
        string options,
        bool all
    )
    {
        if (deleted.Count == 0)
        {
            return;
        }

        var shown = all ? deleted.Count : MaxDeleted;
        console.Heading(KeptStateText.DeletedHeading);
        foreach (var application in deleted.Take(shown))
        {
            var what =
                $"{application.Name}: last backup {Ago(application.Backup.Time, now)}, {application.DescribeEnd()}";
            console.Command(new(ApplicationCommands.RestoreOf(application, options), $"{what}. To restore it:"));
        }

        if (deleted.Count > shown)
        {
            console.WriteLine($"and {deleted.Count - shown} more; --all lists them");
        }
    }

    public static void ShowExtra(IAnsiConsole console, IReadOnlyList<ExtraData> extra, bool all) =>
        Section(
            console,
            "Kept beyond the retention",
            extra.Select(data => (data.Name, $"{HumanText.Size(data.Bytes)}; {data.Why}")),
            all ? null : MaxKept
        );

    /// <param name="most">Null for all rows.</param>
    public static void Section(IAnsiConsole console, string heading, IEnumerable<(string, string)> rows, int? most)
    {
        if (rows.ToList() is [_, ..] lines)
        {
            console.Heading(heading);
            console.Unwrapped(() =>
                console.Facts(
                    lines.Count > most
                        ? [.. lines.Take(most.Value), ($"and {lines.Count - most} more", "--all lists them")]
                        : lines
                )
            );
        }
    }

    public static string StateOf(ApplicationStatus application) =>
        application.State switch
        {
            ProtectionState.Protected => "protected",
            ProtectionState.Attention => $"attention: {application.Problem}",
            _ => $"NOT PROTECTED: {application.Problem}",
        };

    public static string ProvenOf(ApplicationStatus application, DateTimeOffset now) =>
        application.ProvenAt is { } time ? Ago(time, now) : "not yet";

    public static string Ago(DateTimeOffset time, DateTimeOffset now) =>
        $"{HumanText.Rough(now > time ? now - time : TimeSpan.Zero)} ago";
}
