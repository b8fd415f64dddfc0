using System.Text;

namespace Dr.Node.Files;

/// <summary>Finds the entries of a listing that differ from a <see cref="Baseline"/>. Both are in the order of a <see cref="FileWalk"/>.</summary>
internal sealed class ListingComparison
{
    // About 50,000 names. Beyond this, Dr treats every file as changed.
    private const int MaxChangedBytes = 4 << 20;

    private readonly IEnumerator<ListedEntry> _earlier;
    private readonly List<string> _changed = [];
    private ListedEntry? _next;
    private long _changedBytes;

    public ListingComparison(Baseline baseline)
    {
        _earlier = baseline.Read().GetEnumerator();
        Advance();
    }

    /// <returns>The entry of the baseline if it has not changed; otherwise null.</returns>
    public ListedEntry? Compare(WalkedEntry entry, ulong stamp)
    {
        while (_next is not null && FileWalk.ComparePaths(_next.Path, entry.Path) < 0)
        {
            AddDeleted();
        }

        var earlier = _next is not null && _next.Path.AsSpan().SequenceEqual(entry.Path) ? Advance() : null;
        if (earlier is { IsRead: true } && entry.IsRead && earlier.Stamp == stamp)
        {
            return earlier;
        }

        AddChanged(entry.Path);
        return null;
    }

    /// <returns>The paths that were changed, created or deleted; null if they are too many.</returns>
    public IReadOnlyList<string>? Complete()
    {
        while (_next is not null)
        {
            AddDeleted();
        }

        return _changedBytes > MaxChangedBytes ? null : _changed;
    }

    private void AddDeleted() => AddChanged(Advance()!.Path);

    /// <returns>The entry that was the next one.</returns>
    private ListedEntry? Advance()
    {
        var current = _next;
        _next = _earlier.MoveNext() ? _earlier.Current : null;
        return current;
    }

    private void AddChanged(byte[] path)
    {
        _changedBytes += path.Length;
        if (_changedBytes <= MaxChangedBytes)
        {
            _changed.Add(Encoding.UTF8.GetString(path));
        }
    }
}
