using Dr.Modules.Browsing;

namespace Dr.History.Changes;

/// <summary>Follows a module's log through one interval: which items exist, how large they are, and what happens to them. Pure.</summary>
/// <param name="query">A prefix.</param>
/// <param name="present">See <see cref="IntervalChanges.Present"/>. Is updated.</param>
/// <param name="sizes">By item: its rows, or null if their number is unknown. Is updated.</param>
internal sealed class LoggedItems(
    HistoryInterval interval,
    string query,
    Dictionary<string, bool> present,
    Dictionary<string, long?> sizes
)
{
    private readonly Dictionary<string, int> _dropped = [];

    public List<HistoryChange> Changes { get; } = [];

    public void Add(LoggedChange logged)
    {
        if (logged.IsOfGroup && PointItem.IsBelow(query, logged.Name, '.') && present.Count > 0)
        {
            logged = logged with { Name = query };
        }

        var name = logged.Name;
        var isRestore = logged is { IsDuringRestore: true, IsRenamed: true, Type: ChangeType.Created };
        if (!PointItem.IsBelow(name, query, '.') || (logged.Cascade is not null && !present.ContainsKey(name)))
        {
            return;
        }

        // A restore removes the table that it replaces. That is not a deletion to undo. Another swap may have kept the rows.
        if (logged is { Type: ChangeType.Created, IsOfContent: false } && _dropped.Remove(name, out var index))
        {
            Changes[index] =
                isRestore && Changes[index].IsDuringRestore ? Changes[index] with { Change = ChangeType.Changed }
                : logged.IsRenamed ? Changes[index] with { Size = null }
                : Changes[index];
        }
        else if (
            logged
                is { Type: ChangeType.Deleted, IsOfContent: false }
                    and ({ IsDuringRestore: true } or { IsRenamed: true })
            && present.ContainsKey(name)
        )
        {
            _dropped[name] = Changes.Count;
        }

        Changes.Add(
            new(interval.Part, name, logged.Type, logged.Time)
            {
                Interval = interval,
                After = logged.After,
                IsNamed = name == query && !logged.IsOfContent,
                IsOfRows = logged.IsOfContent,
                IsRestore = isRestore,
                IsDuringRestore = logged.IsDuringRestore,
                IsLastOfLog = logged.IsOfGroup,
                Rows = logged.Rows,
                Size = logged is { IsOfContent: true, IsOfAllContent: false }
                    ? logged.Rows
                    : sizes.GetValueOrDefault(name),
                Cascade = logged.Cascade,
                Statement = logged.Statement,
            }
        );
        Apply(logged);
    }

    private void Apply(LoggedChange logged)
    {
        var name = logged.Name;
        switch (logged)
        {
            case { IsOfGroup: true }:
                present
                    .Keys.Where(item => PointItem.IsBelow(item, name, '.'))
                    .ToList()
                    .ForEach(item => present.Remove(item));
                break;
            case { IsOfContent: false, Type: ChangeType.Deleted }:
                present.Remove(name);
                sizes[name] = 0;
                break;
            case { IsOfContent: false, Type: ChangeType.Created }:
                (present[name], sizes[name]) = (name == query, logged.IsRenamed ? null : 0);
                break;
            case { IsOfAllContent: true }:
                sizes[name] = 0;
                break;
            case { Rows: { } rows, Type: not ChangeType.Changed }:
                sizes[name] = sizes.GetValueOrDefault(name) + (logged.Type == ChangeType.Created ? rows : -rows);
                break;
        }
    }
}
