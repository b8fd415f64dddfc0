using System.Text.Json.Serialization;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;
using Spectre.Console;

namespace Dr.Restore.Views;

/// <summary>The plans or the results of a restore of all applications.</summary>
internal sealed record BatchReport(ClusterName Cluster, IReadOnlyList<BatchResult> Applications)
{
    /// <summary>Null for the plans.</summary>
    public RunId? Run { get; init; }

    /// <summary>The command that continues it.</summary>
    public string? Resume { get; init; }

    public string? Headline => Run is null ? null : Result.Headline;

    [JsonIgnore]
    public ErrorCode? Outcome =>
        Applications.Any(result => result.Report?.Damaged == true) ? ErrorCode.Damaged : Result.Code;

    private RestoreOutcome Result =>
        RestoreOutcome.Of(
            [.. Applications.Select(result => result.Row)],
            [],
            new PartEffect(HasWritten: Applications.Any(result => result.Run is not null))
        );

    public static RestoreItem RowOf(string application) => new(RestoreParts.Objects, $"namespace/{application}");

    public void ShowPlans(IAnsiConsole console, IReadOnlyList<ISourceModule> modules)
    {
        foreach (var result in Applications.Where(result => result.Plan is not null))
        {
            console.Heading(result.Row.Name);
            PlanText.WriteConsequences(console, result.Plan!, modules);
        }

        WriteRows(console, "to be restored");
    }

    public void Show(IAnsiConsole console)
    {
        foreach (var result in Applications.Where(result => result.Report is not null))
        {
            console.Heading(result.Row.Name);
            RestoreText.WriteSummary(console, result.Report!);
        }

        WriteRows(console, "reached");
        console.WriteLine();
        console.Facts(("run", $"{Run}"), ("outcome", Result.Headline));
        if (Applications.Any(result => result is { Row.State: not ItemState.Reached, WasTried: true }))
        {
            console.Heading("When you have removed the causes");
            console.Profile.Out.Writer.WriteLine(TerminalText.Escape(Resume!));
        }
    }

    // Written without wrapping, so that a command can be copied.
    private void WriteRows(IAnsiConsole console, string success)
    {
        console.Heading("Applications");
        foreach (var result in Applications)
        {
            var line = ItemsText.Describe(result.Row with { Part = result.Row.Name }, success);
            console.Profile.Out.Writer.WriteLine(TerminalText.Escape($"  {line}"));
        }
    }
}

/// <param name="Bytes">Of its files.</param>
internal sealed record BatchResult(string Name, long Bytes, RestoreItem Row)
{
    /// <summary>Null unless a run was started for it.</summary>
    public RunId? Run { get; init; }

    /// <summary>Null unless that run has come to its end.</summary>
    public RestoreReport? Report { get; init; }

    /// <summary>Null unless it is only planned.</summary>
    public RestorePlan? Plan { get; init; }

    [JsonIgnore]
    public bool WasTried { get; init; }

    public static BatchResult Of(string name, long bytes, RestoreReport report)
    {
        var worst = report.Rows.Select(row => row.State).DefaultIfEmpty().Max();
        var state =
            !report.Degraded ? ItemState.Reached
            : worst == ItemState.Reached ? ItemState.NotChecked
            : worst;
        return new(name, bytes, BatchReport.RowOf(name) with { State = state, Reason = report.Headline })
        {
            Run = report.Run,
            Report = report,
            WasTried = true,
        };
    }

    public static BatchResult Of(string name, long bytes, DrException failure) =>
        new(
            name,
            bytes,
            BatchReport.RowOf(name).Require(false, $"{failure.Message.ReplaceLineEndings("; ")}; hint: {failure.Hint}")
        )
        {
            WasTried = true,
        };
}
