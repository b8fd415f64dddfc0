using Dr.Node.Files;
using Dr.Node.Linux;
using Dr.Node.Protocol;

namespace Dr.Node.Converging;

/// <summary>An open volume, and its state as the baseline and the changes that were set aside.</summary>
internal sealed class TrackedVolume
{
    private readonly SkippedEntries _skipped;
    private readonly List<string> _ignored = [];

    public TrackedVolume(TrackVolume request)
    {
        _skipped = new(request.Skipped);
        Name = request.Name;
        IsQuiet = request.IsQuiet;
        Volume = Volume.Open(request.Volume);
        Root = new TrackedDirectory(null, FileStatus.Of(Volume.Root.Handle).Inode);
    }

    public string Name { get; }

    public Volume Volume { get; }

    public TrackedDirectory Root { get; }

    public Baseline Baseline { get; } = new();

    public HardLinks Links { get; } = new();

    public ReadBudget Budget { get; private set; } = new();

    /// <inheritdoc cref="RunRound.IsFrozen"/>
    public bool IsFrozen { get; set; }

    /// <summary>Whether an audit has found a change in a directory without a watch.</summary>
    public bool HasUnwatchedChanges { get; set; }

    /// <summary>Whether the last comparison has listed those directories, so that the audit need not.</summary>
    public bool HasListedUnwatched { get; set; }

    /// <inheritdoc cref="VolumeRound.CannotConverge"/>
    public bool CannotConverge => Budget.IsSpent || Polled.Any(entry => entry.File?.Content?.NeverRests == true);

    /// <inheritdoc cref="TrackVolume.IsQuiet"/>
    public bool IsQuiet { get; set; }

    /// <summary>The next comparison must read all entries, whatever the events say.</summary>
    public bool NeedsWalk { get; set; } = true;

    /// <summary>The entries that the next comparison reads without an event.</summary>
    public HashSet<EntryName> Polled { get; } = [];

    /// <summary>The entries that have changed without an event before. Each comparison reads them.</summary>
    public HashSet<EntryName> Silent { get; } = [];

    /// <inheritdoc cref="VolumeRound.Failure"/>
    public Failure? Failure { get; set; }

    public List<EntryName> GrowingFiles() => [.. Polled.Where(entry => entry.File?.Content?.Growing is not null)];

    /// <inheritdoc cref="IgnorePaths"/>
    public void Ignore(IEnumerable<string> prefixes)
    {
        _ignored.AddRange(prefixes);
        Budget = new();
        NeedsWalk = true;
    }

    public bool Includes(EntryName entry)
    {
        if (entry.Name.Length > 0 && _skipped.Contains(FileName.FromRaw(entry.Name), FileName.FromRaw(entry.Path)))
        {
            entry.Directory.HasSkippedEntries = true;
            return false;
        }

        var path = $"{entry.Path}/";
        return !_ignored.Exists(prefix => path.StartsWith(prefix, StringComparison.Ordinal));
    }

    /// <summary>Whether the times of a directory may change because of an entry that is left out.</summary>
    public bool HasIgnoredEntries(TrackedDirectory directory) =>
        directory.HasSkippedEntries
        || _ignored.Exists(prefix => prefix[..(prefix.TrimEnd('/').LastIndexOf('/') + 1)] == directory.Prefix);

    /// <returns>None if the directory was deleted.</returns>
    public List<EntryName> List(TrackedDirectory directory, OpenDirectory opened)
    {
        try
        {
            return [.. opened.ReadNames().Select(name => new EntryName(directory, name.Raw)).Where(Includes)];
        }
        catch (RequestFailedException exception) when (exception.Kind == FailureKind.NotFound)
        {
            return [];
        }
    }

    /// <returns>False if the entry does not exist, or is a socket, which restic leaves out.</returns>
    public static bool TryReadStatus(EntryName entry, OpenDirectory parent, out FileStatus status)
    {
        if (FileStatus.TryRead(parent.Handle, FileName.FromRaw(entry.Name), out status, isUncached: true))
        {
            return !status.IsSocket;
        }

        return Libc.LastError is Libc.NoEntry or Libc.StaleHandle
            ? false
            : throw Libc.Failure($"read the status of {FileName.FromRaw(entry.Path)}");
    }
}
