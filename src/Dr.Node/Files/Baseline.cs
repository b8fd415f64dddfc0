namespace Dr.Node.Files;

/// <param name="Stamp">A hash of the entry's type, size, times and inode.</param>
/// <param name="IsSample">Whether the listing has returned a sample of it.</param>
internal sealed record ListedEntry(byte[] Path, ulong Stamp, bool IsRead, bool IsSample);

/// <summary>A listing that a later one is compared with. It is kept on the disk, so that memory does not grow with the volume.</summary>
internal sealed class Baseline : IDisposable
{
    private const int BufferSize = 64 << 10;

    private readonly FileStream _file;
    private readonly BinaryWriter _writer;
    private long _count;

    public Baseline(string directory)
    {
        // It holds the names of files, so it has no name itself, and ends with the process.
        var path = Path.Combine(directory, "listing");
        _file = new FileStream(path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.ReadWrite, BufferSize);
        File.Delete(path);
        _writer = new BinaryWriter(_file);
    }

    /// <exception cref="IOException">The disk is full.</exception>
    public void Add(ListedEntry entry)
    {
        _writer.Write((ushort)entry.Path.Length);
        _writer.Write(entry.Path);
        _writer.Write(entry.Stamp);
        _writer.Write(entry.IsRead);
        _writer.Write(entry.IsSample);
        _count++;
    }

    /// <inheritdoc cref="Add"/>
    public void Complete() => _file.Flush();

    public IEnumerable<ListedEntry> Read()
    {
        _file.Position = 0;
        var reader = new BinaryReader(_file);
        for (var index = 0L; index < _count; index++)
        {
            var path = reader.ReadBytes(reader.ReadUInt16());
            yield return new ListedEntry(path, reader.ReadUInt64(), reader.ReadBoolean(), reader.ReadBoolean());
        }
    }

    public void Dispose()
    {
        try
        {
            _file.Dispose();
        }
        catch (IOException)
        {
            // The stream has tried again to write what a full disk had refused. The file is closed.
        }
    }
}
