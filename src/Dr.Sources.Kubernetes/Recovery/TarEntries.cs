using System.Formats.Tar;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Streams the entries of a tar. Read each entry before requesting the next; earlier ones are not retained.</summary>
internal sealed class TarEntries(string path) : IDisposable
{
    // A reader retains the stream of every entry that it returned until it is disposed.
    private const int MaxPerReader = 64;
    private readonly FileStream _file = new(path, FileMode.Open, FileAccess.Read, FileShare.Read, 1 << 16);
    private TarReader? _reader;
    private int _given;
    private long _next;

    /// <summary>Null after the last one.</summary>
    /// <exception cref="InvalidDataException">The file is not a tar.</exception>
    public TarEntry? Next()
    {
        if (_reader is null || _given == MaxPerReader)
        {
            _reader?.Dispose();
            _file.Position = _next;
            _reader = new TarReader(_file, leaveOpen: true);
            _given = 0;
        }

        var entry = _reader.GetNextEntry();
        if (entry is not null)
        {
            _given++;
            // On a file, the reader is positioned after the content of the entry that it returns.
            _next = _file.Position;
        }

        return entry;
    }

    public void Dispose()
    {
        _reader?.Dispose();
        _file.Dispose();
    }
}
