using System.Formats.Tar;
using System.Runtime.InteropServices;

namespace Dr.Sources.Kubernetes.Archive;

/// <summary>Writes a reproducible tar: no timestamps, no owner, mode 0644.</summary>
internal sealed class TarFiles(Stream output) : IAsyncDisposable
{
    private const UnixFileMode Mode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private const int MaxNameLength = 100;
    private const int MaxPrefixLength = 155;
    private readonly TarWriter _tar = new(output, leaveOpen: true);

    public Task AddAsync(string path, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        AddAsync(
            path,
            MemoryMarshal.TryGetArray(content, out var array)
                ? new MemoryStream(array.Array!, array.Offset, array.Count, writable: false)
                : new MemoryStream(content.ToArray(), writable: false),
            cancellationToken
        );

    /// <param name="content">From its position to its end.</param>
    public Task AddAsync(string path, Stream content, CancellationToken cancellationToken)
    {
        var entry = EntryOf(path);
        entry.ModificationTime = DateTimeOffset.UnixEpoch;
        entry.Mode = Mode;
        entry.DataStream = content;
        return _tar.WriteEntryAsync(entry, cancellationToken);
    }

    public ValueTask DisposeAsync() => _tar.DisposeAsync();

    // GNU format for long names, because a pax extended header contains the process ID.
    private static PosixTarEntry EntryOf(string path) =>
        FitsHeader(path)
            ? new UstarTarEntry(TarEntryType.RegularFile, path)
            : new GnuTarEntry(TarEntryType.RegularFile, path);

    private static bool FitsHeader(string path)
    {
        if (path.Length <= MaxNameLength)
        {
            return true;
        }

        var cut = path.LastIndexOf('/', Math.Min(MaxPrefixLength, path.Length - 1));
        return cut > 0 && path.Length - cut - 1 is > 0 and <= MaxNameLength;
    }
}
