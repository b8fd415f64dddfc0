namespace Dr.Node.Files;

/// <summary>Finds the entries of a listing that a <see cref="Baseline"/> lacks. A deleted entry shows as a change of its directory.</summary>
internal sealed class ListingComparison(Baseline baseline)
{
    // About 50,000 names. Beyond this, Dr treats every file as changed.
    private const int MaxChangedBytes = 4 << 20;

    private readonly MappedFiles _mapped = MappedFiles.Read();
    private readonly List<string> _changed = [];
    private long _changedBytes;

    /// <summary>Null if they are too many.</summary>
    public IReadOnlyList<string>? Changed => _changedBytes > MaxChangedBytes ? null : _changed;

    /// <returns>False if the entry is known not to be a sample, because it has not changed and was none.</returns>
    public bool Add(WalkedEntry entry, ulong key)
    {
        if (entry.IsRead && baseline.Contains(key) && _mapped.Flush(entry.Parent!, entry.Name, entry.Status))
        {
            return baseline.Samples.Contains(key);
        }

        _changedBytes += entry.Path.Length;
        if (_changedBytes <= MaxChangedBytes)
        {
            _changed.Add(entry.PathText);
        }

        return true;
    }
}
