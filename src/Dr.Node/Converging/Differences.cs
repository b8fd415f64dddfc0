using Dr.Node.Linux;

namespace Dr.Node.Converging;

/// <summary>What one comparison of a volume has found.</summary>
internal sealed class Differences
{
    private const int MaxPaths = 20;

    /// <summary>The first of the changed paths, for messages.</summary>
    public HashSet<string> Paths { get; } = [];

    public bool HasChanges => Paths.Count > 0;

    public bool HasGrown { get; set; }

    /// <summary>Removes an entry from the tracked state. That is a change if it was there.</summary>
    public void Remove(EntryName entry)
    {
        if (entry.Directory.Remove(entry.Name))
        {
            Add(entry);
        }
    }

    public void Add(EntryName entry)
    {
        if (Paths.Count < MaxPaths)
        {
            Paths.Add(FileName.FromRaw(entry.Path).ToString());
        }
    }
}
