namespace Dr.Histories;

/// <summary>A part of the site's data, and its content at each time as stock clients read it.</summary>
/// <param name="source">Its source in Dr's manifests and reports.</param>
/// <param name="read">The command that prints its content.</param>
/// <param name="servers">The servers that this command needs.</param>
internal sealed class Item(string name, string source, string read, params string[] servers)
{
    private readonly List<Change> _changes = [];

    public string Name => name;

    public string Source => source;

    public IReadOnlyList<string> Servers => servers;

    public string Read() => Shell.Read(read);

    public bool IsUnchanged() => Read() == _changes[^1].Content;

    /// <summary>Records the content after a command that may have changed it.</summary>
    /// <param name="isAtomic">False if the item may have had any content while the command ran.</param>
    public void Record(Period command, bool isAtomic) => _changes.Add(new Change(command, Read(), isAtomic));

    /// <summary>Whether it had this content at some time in the period.</summary>
    public bool Had(string content, Period period) => ContentsIn(period).Contains(content) || IsUndefinedIn(period);

    /// <summary>Whether it may have had any content at some time in the period.</summary>
    public bool IsUndefinedIn(Period period) =>
        _changes.Exists(change => !change.IsAtomic && change.Command.Overlaps(period));

    public IEnumerable<string> ContentsIn(Period period) =>
        _changes
            .Where(
                (change, index) =>
                    period.Overlaps(
                        new Period(
                            change.Command.From,
                            _changes.ElementAtOrDefault(index + 1)?.Command.Until ?? DateTimeOffset.MaxValue
                        )
                    )
            )
            .Select(change => change.Content)
            .Distinct();

    private sealed record Change(Period Command, string Content, bool IsAtomic);
}
