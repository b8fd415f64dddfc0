namespace Dr.Node.Protocol;

// A raw name or path has one character for each of its bytes.

/// <summary>Opens a volume whose changes since its baseline the session sets aside, in the scratch directory of <see cref="ReserveSpace"/>.</summary>
/// <param name="Name">For the other requests.</param>
/// <param name="Skipped">See <see cref="ListFiles"/>.</param>
/// <param name="IsQuiet">No change is expected, so only <see cref="RoundKind.Confirm"/> reads it, until that finds one.</param>
public sealed record TrackVolume(string Name, OpenVolume Volume, IReadOnlyList<string> Skipped, bool IsQuiet)
    : NodeRequest<Done>;

/// <param name="Bytes">Part of the stream of <see cref="SendBaseline"/>, in a multiple of eight bytes.</param>
public sealed record AddBaseline(string Volume, byte[] Bytes) : NodeRequest<Done>;

/// <summary>Leaves out the entries whose raw path, with a slash at its end, has one of these prefixes.</summary>
public sealed record IgnorePaths(string Volume, IReadOnlyList<string> Prefixes) : NodeRequest<Done>;

/// <summary>Compares tracked volumes with what the session has of them, and sets aside what differs.</summary>
public sealed record RunRound(RoundKind Kind, IReadOnlyList<string> Volumes) : NodeRequest<RoundEnded>
{
    /// <summary>The application is frozen, so the round reads at once all that can have changed.</summary>
    public bool IsFrozen { get; init; }
}

public enum RoundKind
{
    /// <summary>Repeats for a short time. If it ends without a change, the session has the state of one instant during this round.</summary>
    Converge,

    /// <summary>If it finds no change, that state has lasted until this round began. It keeps the lengths of the files that grow.</summary>
    Check,

    /// <summary>The slow checks of that state. It accepts changes that are known to be later.</summary>
    Confirm,
}

/// <param name="Instant">That of <see cref="RoundKind.Converge"/>, from the start of the round.</param>
public sealed record RoundEnded(IReadOnlyList<VolumeRound> Volumes, TimeSpan Instant) : NodeMessage;

/// <param name="Changed">Some of the paths that the last comparison has found changed, apart from files that only grow.</param>
/// <param name="WasChanged">Whether any comparison of this round has found such a change.</param>
/// <param name="Elapsed">The time that the volume has cost.</param>
/// <param name="Failure">Why the volume is no longer tracked; otherwise null.</param>
public sealed record VolumeRound(
    string Volume,
    IReadOnlyList<string> Changed,
    bool WasChanged,
    bool HasGrown,
    TimeSpan Elapsed,
    Failure? Failure
)
{
    /// <summary>Its large files never rest, or were read too often. Further rounds are useful only with a pause.</summary>
    public bool CannotConverge { get; init; }
}

/// <summary>Closes all tracked volumes. What was set aside remains.</summary>
public sealed record EndTracking : NodeRequest<Done>;

/// <summary>Each call returns further directories, and none at the end. A directory precedes those inside it.</summary>
public sealed record ReadChanges(string Volume) : NodeRequest<ChangesRead>;

/// <param name="Files">The number of regular files in the volume, without the ignored ones.</param>
/// <param name="Linked">In the last reply, by raw path: the inodes of files that are unchanged, apart from a new hard link.</param>
public sealed record ChangesRead(
    IReadOnlyList<ChangedDirectory> Directories,
    long Files,
    IReadOnlyDictionary<string, long> Linked
) : NodeMessage;

/// <summary>A directory that differs from the baseline, or has files that do. Its path and names are raw.</summary>
/// <param name="Metadata">Null if that is as in the baseline.</param>
/// <param name="Kept">By name: the inodes of its entries that are as in the baseline.</param>
/// <param name="Subdirectories">The others, which follow.</param>
public sealed record ChangedDirectory(
    string Path,
    EntryMetadata? Metadata,
    IReadOnlyDictionary<string, long> Kept,
    IReadOnlyList<string> Subdirectories,
    IReadOnlyList<ChangedFile> Files
);

/// <param name="Copy">The name of its content in the scratch directory; null if it has none there.</param>
/// <param name="Reader">For content that did not fit there: the arguments with which dr-node prints it. Otherwise null.</param>
public sealed record ChangedFile(string Name, EntryMetadata Metadata, string? Copy, IReadOnlyList<string>? Reader);

/// <summary>The fields of <c>struct stat</c> that a restore needs.</summary>
/// <param name="Target">Of a link; otherwise null.</param>
/// <param name="Attributes">The extended attributes.</param>
public sealed record EntryMetadata(
    int Mode,
    uint User,
    uint Group,
    long Size,
    long ModifiedSeconds,
    uint ModifiedNanoseconds,
    long Inode,
    uint Links,
    ulong Device,
    ulong SpecialDevice,
    byte[]? Target,
    IReadOnlyDictionary<string, byte[]> Attributes
);
