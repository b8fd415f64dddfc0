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

    public void Add(EntryName entry)
    {
        if (Paths.Count < MaxPaths)
        {
            Paths.Add(FileName.FromRaw(entry.Path).ToString());
        }
    }
}
