using System.Text;
using Dr.Node.Linux;

namespace Dr.Node.Files;

/// <summary>An entry below the root of a <see cref="FileWalk"/>, or that root.</summary>
/// <param name="Path">Relative to the root.</param>
/// <param name="Parent">Open until the walk continues; null for the root.</param>
/// <param name="IsRead">False if its status, or the entries of a directory, could not be read.</param>
internal readonly record struct WalkedEntry(
    byte[] Path,
    OpenDirectory? Parent,
    FileName Name,
    FileStatus Status,
    bool IsRead
)
{
    public string PathText => Encoding.UTF8.GetString(Path);
}

/// <summary>Visits all entries below a directory, always in the same order.</summary>
/// <param name="skipped">See <see cref="Protocol.ListFiles.Skipped"/>.</param>
internal sealed class FileWalk(OpenDirectory root, IReadOnlyList<string> skipped)
{
    // PATH_MAX. restic cannot read a longer path either, and the limit bounds the depth.
    public const int MaxPathBytes = 4096;

    private readonly SkippedEntries _skipped = new(skipped);
    private readonly Stack<Level> _levels = new();

    /// <summary>Receives each entry that is left out, without its status.</summary>
    public Action<WalkedEntry>? Skipped { get; init; }

    /// <summary>Selects further entries by their path. The others are not touched, and neither is what is below them.</summary>
    public Predicate<string>? Includes { get; init; }

    /// <summary>See <see cref="FileStatus.TryRead"/>.</summary>
    public bool IsUncached { get; init; }

    public IEnumerable<WalkedEntry> Run(CancellationToken cancellationToken)
    {
        try
        {
            var itself = new FileName(".");
            var status = FileStatus.Of(root.Handle, IsUncached);
            yield return new WalkedEntry([], null, itself, status, TryEnter(root, itself, []));
            while (_levels.TryPeek(out var level))
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (!level.Names.MoveNext())
                {
                    _levels.Pop().Directory.Dispose();
                }
                else if (Visit(level, level.Names.Current) is { } entry)
                {
                    yield return entry;
                }
            }
        }
        finally
        {
            while (_levels.TryPop(out var level))
            {
                level.Directory.Dispose();
            }
        }
    }

    /// <returns>Null if the entry is skipped, or was deleted meanwhile.</returns>
    private WalkedEntry? Visit(Level level, FileName name)
    {
        byte[] path = level.Path.Length == 0 ? [.. name.Bytes] : [.. level.Path, (byte)'/', .. name.Bytes];
        if (_skipped.Contains(name, new FileName(path)))
        {
            Skipped?.Invoke(new WalkedEntry(path, level.Directory, name, default, IsRead: false));
            return null;
        }

        if (Includes?.Invoke(Encoding.UTF8.GetString(path)) == false)
        {
            return null;
        }

        if (!FileStatus.TryRead(level.Directory.Handle, name, out var status, IsUncached))
        {
            var isDeleted = Libc.LastError == Libc.NoEntry;
            return isDeleted ? null : new WalkedEntry(path, level.Directory, name, default, IsRead: false);
        }

        var isRead = !status.IsDirectory || TryEnter(level.Directory, name, path);
        return new WalkedEntry(path, level.Directory, name, status, isRead);
    }

    private bool TryEnter(OpenDirectory parent, FileName name, byte[] path)
    {
        if (path.Length > MaxPathBytes)
        {
            return false;
        }

        OpenDirectory? directory = null;
        try
        {
            directory = parent.OpenChild(name);
            _levels.Push(new Level(directory, path, directory.ReadNames().GetEnumerator()));
            return true;
        }
        catch (IOException)
        {
            // It may not be read, or is no longer a directory.
            directory?.Dispose();
            return false;
        }
    }

    private sealed record Level(OpenDirectory Directory, byte[] Path, IEnumerator<FileName> Names);
}
