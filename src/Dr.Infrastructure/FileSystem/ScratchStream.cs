namespace Dr.Infrastructure.FileSystem;

/// <summary>
/// Temporary storage. Small content stays in memory. Larger content moves to a file that is unlinked before the first write,
/// so no data remains on disk however the process ends.
/// </summary>
/// <param name="folder">The file's folder. Created if missing, with access for the owner only.</param>
/// <param name="mostInMemory">In bytes.</param>
public sealed class ScratchStream(string folder, int mostInMemory = ScratchStream.Few) : Stream
{
    private const int Few = 2 << 20;

    private Stream _inner = new MemoryStream();

    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => true;

    public override long Length => _inner.Length;

    public override long Position
    {
        get => _inner.Position;
        set => _inner.Position = value;
    }

    /// <summary>How much a copy that only saves a download may use of the disk of a folder, which need not exist yet.</summary>
    public static long SpareSpaceIn(string folder)
    {
        // There may be several at once, and a sandbox beside them.
        const int Share = 8;
        var existing = new DirectoryInfo(folder);
        while (!existing.Exists)
        {
            existing = existing.Parent!;
        }

        return new DriveInfo(existing.FullName).AvailableFreeSpace / Share;
    }

    public override void Flush() => _inner.Flush();

    public override int Read(byte[] buffer, int offset, int count) => _inner.Read(buffer, offset, count);

    public override int Read(Span<byte> buffer) => _inner.Read(buffer);

    public override long Seek(long offset, SeekOrigin origin) => _inner.Seek(offset, origin);

    public override void SetLength(long value) => _inner.SetLength(value);

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        if (_inner is MemoryStream memory && memory.Position + buffer.Length > mostInMemory)
        {
            MoveToFile(memory);
        }

        _inner.Write(buffer);
    }

    public override void WriteByte(byte value) => Write([value]);

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _inner.Dispose();
        }

        base.Dispose(disposing);
    }

    private void MoveToFile(MemoryStream memory)
    {
        var file = AnonymousFile.Create(folder, $"scratch-{Environment.ProcessId}").Content;
        var position = memory.Position;
        memory.WriteTo(file);
        file.Position = position;
        _inner = file;
        memory.Dispose();
    }
}
