using System.Text.Json;
using Dr.Errors;
using Dr.Json;

namespace Dr.Recovery.Running;

/// <summary>
/// The events of a run, one JSON line each, synced to disk before the run continues. Only one process can have it open.
/// </summary>
/// <remarks>A line that a killed process left half written is cut off when the journal is opened: that event did not happen.</remarks>
public sealed class Journal : IDisposable
{
    private readonly FileStream _alone;
    private readonly FileStream _file;
    private readonly Lock _writing = new();

    private Journal(FileStream alone, FileStream file, IReadOnlyList<JournalEntry> earlier)
    {
        (_alone, _file) = (alone, file);
        // Another run may have used the hosts after a reset, so all steps before it are void.
        Earlier = [.. earlier.Skip(earlier.ToList().FindLastIndex(entry => entry.Step == HostSteps.Reset))];
    }

    /// <summary>What earlier processes wrote.</summary>
    public IReadOnlyList<JournalEntry> Earlier { get; }

    /// <exception cref="LeaseHeldException">Another process works on this run.</exception>
    /// <exception cref="IntegrityException">A whole line cannot be read.</exception>
    public static Journal Open(string path, RunId run)
    {
        var alone = OpenAlone(path, run);
        FileStream? file = null;
        try
        {
            file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read, bufferSize: 0);
            var bytes = new byte[file.Length];
            file.ReadExactly(bytes);
            var whole = bytes.AsSpan().LastIndexOf((byte)'\n') + 1;
            file.SetLength(whole);
            file.Position = whole;
            return new Journal(alone, file, [.. Lines(bytes.AsSpan(0, whole), path)]);
        }
        catch
        {
            file?.Dispose();
            alone.Dispose();
            throw;
        }
    }

    public void Append(JournalEntry entry)
    {
        byte[] line = [.. JsonSerializer.SerializeToUtf8Bytes(entry, DrJson.Line), (byte)'\n'];
        lock (_writing)
        {
            _file.Write(line);
            _file.Flush(flushToDisk: true);
        }
    }

    public void Dispose()
    {
        _file.Dispose();
        _alone.Dispose();
    }

    // A separate lock file, so that the journal can be read while it is written.
    private static FileStream OpenAlone(string path, RunId run)
    {
        path += ".lock";
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);
        }
        catch (IOException exception) when (File.Exists(path))
        {
            throw new LeaseHeldException(
                $"another process is running {run}: {exception.Message}",
                $"wait for it to finish, then run `dr-restore resume {run}`"
            );
        }
    }

    private static List<JournalEntry> Lines(ReadOnlySpan<byte> bytes, string path)
    {
        var entries = new List<JournalEntry>();
        foreach (var range in bytes.Split((byte)'\n'))
        {
            if (!bytes[range].IsEmpty)
            {
                entries.Add(Parse(bytes[range], path, entries.Count + 1));
            }
        }

        return entries;
    }

    private static JournalEntry Parse(ReadOnlySpan<byte> line, string path, int number)
    {
        try
        {
            return JsonSerializer.Deserialize<JournalEntry>(line, DrJson.Line)!;
        }
        catch (JsonException exception)
        {
            throw new IntegrityException(
                $"line {number} of {path} cannot be read: {exception.Message}",
                "start a new run, and remove the claim files that its error names",
                exception
            );
        }
    }
}
