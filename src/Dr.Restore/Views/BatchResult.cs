using System.Text.Json.Serialization;
using Dr.Errors;
using Dr.Recovery;

namespace Dr.Restore.Views;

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

    /// <summary>Its row with the time of its oldest data. It counts as kept if the run has written nothing.</summary>
    public RestoreItem DatedRow() =>
        Report is null ? Row : Row with { Moment = Report.Rows.Min(row => row.Moment), IsKept = !Report.HasWritten };

    /// <summary>The rows of its run that were not reached, or else its own row. Those that all applications have are named after it.</summary>
    public IEnumerable<RestoreItem> Causes() =>
        Report
            ?.Rows.Where(row => row.State != ItemState.Reached)
            .Select(row => row.Name.Contains('/') ? row : row with { Name = $"{row.Name} of {Row.Name}" })
        ?? [Row];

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
