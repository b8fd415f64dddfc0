using Dr.Application.Configuration;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.CommandLine.Screens;
using Dr.Infrastructure.Wording;
using Dr.Modules.Sources;
using Dr.Recovery;

namespace Dr.Restore.Views;

/// <summary>What the short form of a plan or a report says about items and findings. Pure.</summary>
internal sealed class ItemsText(IReadOnlyList<ISourceModule> modules, ProblemList problems, bool isComplete)
{
    public static ItemsText ForReport(Invocation invocation) =>
        new(invocation.Modules(), invocation.Problems, invocation.IsVerbose);

    public static ItemsText ForPlan(Invocation invocation) =>
        new(invocation.Modules(), new(invocation.IsVerbose) { HasAllCauses = true }, invocation.IsVerbose);

    /// <summary>The items that have the requested state, with one line for each time.</summary>
    public IEnumerable<(string, string)> Reached(string label, IEnumerable<RestoreItem> items)
    {
        var times = items
            .Where(item => item is { State: ItemState.Reached, IsKept: false, IsDryRun: false })
            .GroupBy(item => (item.Part, item.Moment is null))
            .GroupBy(AsOf, part => part.AsEnumerable())
            .ToList();
        var lines = times.Where(time => time.Key.Length > 0).Select(Describe).ToList();

        // Those without a time need no line of their own.
        if (times.FirstOrDefault(time => time.Key.Length == 0) is { } undated)
        {
            lines = [string.Join("; ", lines.Take(1).Prepend(Describe(undated))), .. lines.Skip(1)];
        }

        return lines.Select((line, index) => (index == 0 ? label : "", line));

        string Describe(IGrouping<string, IEnumerable<RestoreItem>> time) =>
            $"{Names(time.SelectMany(part => part))}{time.Key}";
    }

    /// <summary>One entry for each cause. An item that a finding explains is a part of that finding's entry.</summary>
    public IReadOnlyList<Problem> Problems(IReadOnlyList<RestoreItem> items, IReadOnlyList<Finding> findings)
    {
        var shown = findings
            .Where(finding => isComplete || !modules.Any(module => module.IsDetail(finding, findings)))
            .ToList();
        var missed = items
            .Where(item => item is { State: not ItemState.Reached } or { IsKept: true, Reason: not null })
            .ToList();
        var entries = missed
            .Where(item => !shown.Exists(finding => Explains(finding, item)))
            .GroupBy(item => item.State)
            .OrderBy(state => state.Key)
            .SelectMany(state => EntriesOf([.. state]));
        var explained = problems.Of(
            shown,
            finding => missed.Find(item => Explains(finding, item)) is { } item ? LabelOf(item) : null
        );
        return [.. entries.Concat(explained).OrderBy(problem => problem.Severity)];
    }

    // An older item keeps its entry, which has its time.
    private bool Explains(Finding finding, RestoreItem item)
    {
        var isLost = finding.IsDegrading && item.State == ItemState.NotRestored;
        return finding.Subject == item.Name
            ? isLost || (finding.Message == item.Reason && item.State != ItemState.Older)
            : isLost && modules.Any(module => module.Explains(finding, item));
    }

    private static string LabelOf(RestoreItem item) => item.IsKept ? "kept" : RestoreOutcome.Describe(item.State);

    private static string AsOf(IEnumerable<RestoreItem> items)
    {
        var times = items
            .Where(item => item.State != ItemState.NotRestored && !item.IsKept)
            .Select(item => item.Moment)
            .OfType<DateTimeOffset>()
            .Order()
            .Select(HumanText.Time)
            .Distinct()
            .ToList();
        return times switch
        {
            [] => "",
            [var time] => $", as of {time}",
            _ => $", as of {times[0]} to {times[^1]}",
        };
    }

    private IEnumerable<Problem> EntriesOf(List<RestoreItem> items)
    {
        var severity = items[0].State == ItemState.Reached ? Severity.Notice : Severity.Warning;
        var label = LabelOf(items[0]);
        var causes = items.GroupBy(item => item.Reason).ToList();
        var count = problems.CountShown(causes.Count);
        foreach (var cause in causes.Take(count))
        {
            yield return new(severity, label, $"{Names(cause)}{AsOf(cause)}: {cause.Key}");
        }

        if (causes.Count > count)
        {
            var others = Names(causes.Skip(count).SelectMany(cause => cause));
            yield return new(severity, label, $"{others}; {ProblemList.SeeDetails}");
        }
    }

    private string Names(IEnumerable<RestoreItem> items) =>
        problems.Names(
            items.GroupBy(item => item.Part, NameOf).SelectMany(names => names.Order(StringComparer.OrdinalIgnoreCase))
        );

    private string NameOf(RestoreItem item) =>
        modules.FirstOrDefault(module => module.Name == item.Part)?.NameOf(item) ?? $"{item}";
}
