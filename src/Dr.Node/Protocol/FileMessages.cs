namespace Dr.Node.Protocol;

// Paths are UTF-8. In a reply, each byte of a name that is not valid UTF-8 is the character U+FFFD.

/// <summary>Opens the directory that the session's other requests call the volume. While it is open, it cannot be unmounted.</summary>
/// <param name="IsMount">It must be a mount point. Otherwise its path may have links.</param>
public sealed record OpenVolume(string Path, bool IsMount) : NodeRequest<VolumeOpened>
{
    /// <summary>From an earlier <see cref="VolumeOpened"/>; null for any. Another directory fails with <see cref="FailureKind.NotMounted"/>.</summary>
    public string? Identity { get; init; }
}

/// <param name="Path">Without links.</param>
/// <param name="Identity">The device and the inode of its root.</param>
public sealed record VolumeOpened(string Path, string Identity) : NodeMessage;

/// <summary>Fails with <see cref="FailureKind.NotMounted"/> if its path no longer leads to the volume, or a mount inside it is gone.</summary>
public sealed record CloseVolume : NodeRequest<Done>;

/// <summary>Lists the volume, and sends a <see cref="ListingProgress"/> from time to time. It follows no link.</summary>
/// <param name="Skipped">Patterns of <c>fnmatch</c> for the entries that are left out, with all that is below them. One that begins with a slash matches a path, and any other a name.</param>
public sealed record ListFiles(IReadOnlyList<string> Skipped, FileSearch Search) : NodeRequest<FilesListed>
{
    /// <summary>Later listings are compared with this one.</summary>
    public bool IsBaseline { get; init; }
}

/// <summary>Makes sure that each later write shows as a difference from the baseline. It must precede the reading of the files.</summary>
/// <param name="Skipped">See <see cref="ListFiles"/>.</param>
public sealed record SettleFiles(IReadOnlyList<string> Skipped) : NodeRequest<Done>;

/// <summary>Sends the baseline as a byte stream, for <see cref="AddBaseline"/> in another session.</summary>
public sealed record SendBaseline : NodeRequest<Done>;

/// <summary>The regular files of which a listing returns a <see cref="FileSample"/>.</summary>
/// <param name="Names">Patterns of <c>fnmatch</c>.</param>
public sealed record FileSearch(IReadOnlyList<string> Names, IReadOnlyList<FileSignature> Signatures);

/// <summary>Bytes within the first <see cref="FileSample.HeadSize"/> of a file.</summary>
/// <param name="BlockSize">Only files whose size is a multiple of this are read.</param>
public sealed record FileSignature(int Offset, byte[] Bytes, int BlockSize)
{
    public bool IsIn(byte[] head) => head.Length >= Offset && head.AsSpan(Offset).StartsWith(Bytes);
}

/// <param name="Path">Relative to the volume.</param>
/// <param name="Head">Its first bytes; none if it cannot be read.</param>
public sealed record FileSample(string Path, long Size, byte[] Head)
{
    public const int HeadSize = 48;
}

/// <param name="Bytes">The size of the files so far.</param>
/// <param name="Samples">Those that were found since the last message.</param>
public sealed record ListingProgress(long Bytes, IReadOnlyList<FileSample> Samples) : NodeMessage;

/// <param name="Files">The number of regular files.</param>
/// <param name="Digest">Of the names, sizes, times and inodes of all entries; null if some could not be read.</param>
/// <param name="Changed">The entries that differ from the baseline or could not be read; null without a baseline, or if they are too many.</param>
/// <param name="Skipped">The paths of the skipped entries. After <see cref="MaxSkipped"/>, only Dr's own in the root follow. These files are sampled too.</param>
public sealed record FilesListed(
    long Files,
    string? Digest,
    IReadOnlyList<string>? Changed,
    IReadOnlyList<string> Skipped
) : NodeMessage
{
    public const int MaxSkipped = 10_000;
}

/// <param name="Paths">Relative to the volume.</param>
public sealed record FindFiles(IReadOnlyList<string> Paths) : NodeRequest<FilesFound>;

/// <param name="Sizes">By path, of the entries that exist.</param>
public sealed record FilesFound(IReadOnlyDictionary<string, long> Sizes) : NodeMessage;

/// <summary>Finds where paths of the node lead. A path on a mount that hangs does not delay the others.</summary>
/// <param name="Timeout">For all paths together.</param>
public sealed record ResolvePaths(IReadOnlyList<string> Paths, TimeSpan Timeout) : NodeRequest<PathsResolved>;

/// <param name="Paths">By the path that was asked for. Those that did not respond in time are missing.</param>
/// <param name="Mounts">Of the node, in the order in which they were mounted.</param>
public sealed record PathsResolved(IReadOnlyDictionary<string, ResolvedPath> Paths, IReadOnlyList<MountEntry> Mounts)
    : NodeMessage;

/// <param name="Path">Without links; null if it does not exist.</param>
public sealed record ResolvedPath(string? Path, bool IsReadableDirectory);

/// <summary>A line of <c>mountinfo</c>.</summary>
/// <param name="Root">The directory of the device that is mounted.</param>
public sealed record MountEntry(int Id, string Device, string Root, string Point);

/// <summary>
/// Copies an SQLite database of the volume with its WAL or its journal, under the locks of a reader. Fails with
/// <see cref="FailureKind.NotFound"/> or <see cref="FailureKind.Locked"/>.
/// </summary>
/// <param name="Path">Relative to the volume.</param>
/// <param name="Name">Of the copy in the scratch directory of <see cref="ReserveSpace"/>.</param>
public sealed record CopySqlite(string Path, string Name) : NodeRequest<SqliteCopied>;

/// <param name="Names">Of the files in the scratch directory.</param>
public sealed record SqliteCopied(IReadOnlyList<string> Names) : NodeMessage;

/// <summary>Sends a file of the scratch directory as a byte stream.</summary>
public sealed record SendScratchFile(string Name) : NodeRequest<Done>;
