using System.IO.Hashing;
using Dr.Node.Linux;
using Dr.Node.Protocol;
using Microsoft.Win32.SafeHandles;

namespace Dr.Node.Converging;

internal enum ContentChange
{
    None,
    Appended,
    Rewritten,
}

/// <summary>
/// The content of one file in the scratch directory, with a hash of each block, so that only changed blocks are written again. A file
/// that does not fit is held instead: it stays open, and must still begin with the same blocks when it is stored.
/// </summary>
internal sealed class AsideCopy : IDisposable
{
    private readonly AsideLimits _limits;
    private readonly List<UInt128> _hashes = [];
    private readonly string _name;
    private SafeFileHandle? _held;

    public AsideCopy(AsideLimits limits)
    {
        _limits = limits;
        _name = limits.NextName();
        limits.Files++;
    }

    public long Length { get; private set; }

    /// <inheritdoc cref="ChangedFile.Copy"/>
    public string? Name => _held is null && Length > 0 ? _name : null;

    /// <inheritdoc cref="ChangedFile.Reader"/>
    public IReadOnlyList<string>? Reader =>
        _held is null
            ? null
            :
            [
                FilePrinter.PrintHeldCommand,
                $"/proc/{Environment.ProcessId}/fd/{_held.DangerousGetHandle()}",
                $"{Length}",
                FileBlocks.DigestOf(_hashes),
            ];

    private string Path => $"{_limits.Directory}/{_name}";

    /// <summary>Makes it equal to the first <paramref name="length"/> bytes of its file.</summary>
    /// <param name="start">The blocks before this position are taken to be unchanged.</param>
    public ContentChange Update(SafeFileHandle source, long start, long length)
    {
        if (_held is null && !_limits.Fits(length - Length))
        {
            Hold(source);
        }

        var before = Length;
        var isRewritten =
            ReadBlocks(source, start - (start % FileBlocks.Size), length) || Length < Math.Max(before, length);
        if (isRewritten)
        {
            return _held is null ? ContentChange.Rewritten : throw NoSpace();
        }

        return Length > before ? ContentChange.Appended : ContentChange.None;
    }

    public void Dispose()
    {
        _limits.Files--;
        _limits.HeldFiles -= _held is null ? 0 : 1;
        _held?.Dispose();
        File.Delete(Path);
    }

    private static RequestFailedException NoSpace() => new(FailureKind.NoSpace, "its changed files do not fit");

    private void Hold(SafeFileHandle source)
    {
        _held = _limits.AllowsHeldFile ? OpenDirectory.Reopen(source) : throw NoSpace();
        _limits.HeldFiles++;
        File.Delete(Path);
    }

    /// <returns>Whether bytes have changed that it had before.</returns>
    private bool ReadBlocks(SafeFileHandle source, long position, long length)
    {
        using var copy = _held is null
            ? File.OpenHandle(Path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite)
            : null;
        var isRewritten = false;
        while (
            position < length
            && position % FileBlocks.Size == 0
            && FileBlocks.Read(source, position, length) is [_, ..] block
        )
        {
            _limits.Check();
            isRewritten |= Take(block, position, copy);
            position += block.Length;
        }

        var blocks = (int)((position + FileBlocks.Size - 1) / FileBlocks.Size);
        _hashes.RemoveRange(blocks, _hashes.Count - blocks);
        if (copy is not null && position != Length)
        {
            RandomAccess.SetLength(copy, position);
        }

        Length = position;
        return isRewritten;
    }

    /// <inheritdoc cref="ReadBlocks"/>
    private bool Take(ReadOnlySpan<byte> block, long position, SafeFileHandle? copy)
    {
        var index = (int)(position / FileBlocks.Size);
        var hash = XxHash128.HashToUInt128(block);
        var isNew = index == _hashes.Count;
        if (!isNew && _hashes[index] == hash)
        {
            return false;
        }

        if (copy is not null && (!isNew || block.ContainsAnyExcept((byte)0)))
        {
            RandomAccess.Write(copy, block, position);
        }

        if (isNew)
        {
            _hashes.Add(hash);
            return false;
        }

        var known = Length - position;
        var isExtended = known < block.Length && XxHash128.HashToUInt128(block[..(int)known]) == _hashes[index];
        _hashes[index] = hash;
        return !isExtended;
    }
}
