using Dr.Infrastructure.CommandLine;
using Dr.Recovery;
using Dr.Segments;
using Spectre.Console;

namespace Dr.Restore.Views;

/// <summary>Renders the items of a plan or the rows of a report.</summary>
internal static class ItemsText
{
    /// <param name="success">The word for an item without a problem.</param>
    public static void Write(IAnsiConsole console, IReadOnlyList<RestoreItem> items, string success)
    {
        console.Heading("Items");
        foreach (var item in items)
        {
            console.WriteLine($"  {Describe(item, success)}");
        }
    }

    /// <inheritdoc cref="Write"/>
    public static string Describe(RestoreItem item, string success)
    {
        var state =
            item.State != ItemState.Reached ? RestoreOutcome.Describe(item.State).ToUpperInvariant()
            : item.IsKept ? "kept"
            : item.IsDryRun ? "dry run"
            : success;
        var moment = item is { Moment: { } time, State: not ItemState.NotRestored }
            ? $", as of {RestoreMoment.Text(time)}"
            : "";
        return $"{item}: {state}{moment}{(item.Reason is null ? "" : $"; {item.Reason}")}";
    }

    /// <summary>Names the requested moment only if no item is older.</summary>
    public static string Origin(RestoreOrigin origin, IReadOnlyList<RestoreItem> items) =>
        $"{(items.Any(item => item.State == ItemState.Older) ? origin with { At = null } : origin)}";
}
