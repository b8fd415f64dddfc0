using System.Runtime.InteropServices;
using System.Text;
using Dr.Node.Linux;
using Microsoft.Win32.SafeHandles;

namespace Dr.Node.Converging;

/// <summary>The events of inotify(7).</summary>
[Flags]
internal enum FileEvents : uint
{
    None = 0,
    Written = 0x2,
    MetadataChanged = 0x4,
    ClosedByWriter = 0x8,

    MovedAway = 0x40,
    MovedHere = 0x80,
    Created = 0x100,
    Deleted = 0x200,
    NameChanged = MovedAway | MovedHere | Created | Deleted,
}

/// <summary>
/// Collects the events of a session's volumes, so that a round reads only what has changed, and takes well under a millisecond. Unlike
/// .NET's watcher, it follows no link, and returns all events up to the call.
/// </summary>
internal sealed class DirectoryWatcher : IDisposable
{
    private const int HeaderSize = 16;
    private const int MaxEntries = 100_000;
    private const uint Overflow = 0x4000;
    private const uint WatchRemoved = 0x8000;
    private const uint ExceptUnlinked = 0x4000000;
    private const FileEvents All =
        FileEvents.Written | FileEvents.MetadataChanged | FileEvents.ClosedByWriter | FileEvents.NameChanged;

    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(10);

    private readonly Lock _lock = new();
    private readonly byte[] _buffer = new byte[1 << 20];

    // Two volumes may share a directory.
    private readonly Dictionary<int, List<(TrackedDirectory Root, TrackedDirectory Directory)>> _watches = [];

    // By the root of a volume; null if some were lost.
    private readonly Dictionary<TrackedDirectory, Dictionary<EntryName, FileEvents>?> _events = [];
    private SafeFileHandle? _queue;
    private int _maxWatches;
    private bool _hasEnded;

    private int MaxIdleWatches => _maxWatches / 4 * 3;

    /// <param name="isBusy">It may also take one of the last watches.</param>
    /// <returns>Whether the directory is watched now.</returns>
    public bool Add(TrackedDirectory root, TrackedDirectory directory, OpenDirectory opened, bool isBusy)
    {
        lock (_lock)
        {
            if (!TryStart() || (!directory.IsWatched && _watches.Count >= (isBusy ? _maxWatches : MaxIdleWatches)))
            {
                return false;
            }

            var watch = Libc.AddWatch(_queue!, opened.Path, (uint)All | ExceptUnlinked);
            if (watch < 0)
            {
                GiveBack();
                return false;
            }

            var users = CollectionsMarshal.GetValueRefOrAddDefault(_watches, watch, out _) ??= [];
            users.RemoveAll(user => user.Directory.IsGone || user.Directory == directory);
            users.Add((root, directory));
            _events.TryAdd(root, []);
            return true;
        }
    }

    /// <returns>The events of a volume since the last call; null if they are not known.</returns>
    public Dictionary<EntryName, FileEvents>? Take(TrackedDirectory root)
    {
        lock (_lock)
        {
            if (!Receive() || !_events.TryGetValue(root, out var events))
            {
                return null;
            }

            _events[root] = [];
            return events;
        }
    }

    /// <summary>Like <see cref="Take"/>, but the next call returns them too.</summary>
    public Dictionary<EntryName, FileEvents>? Peek(TrackedDirectory root)
    {
        lock (_lock)
        {
            return Receive() && _events.GetValueOrDefault(root) is { } events ? new(events) : null;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _hasEnded = true;
            _queue?.Dispose();
            _queue = null;
        }
    }

    // The node has no watch left, and its kubelet needs some.
    private void GiveBack()
    {
        _maxWatches = _watches.Count / 2;
        foreach (var watch in _watches.Keys.Order().Skip(MaxIdleWatches).ToList())
        {
            _ = Libc.RemoveWatch(_queue!, watch);
            _watches[watch].ForEach(user => user.Directory.IsWatched = false);
            _watches.Remove(watch);
        }
    }

    private bool TryStart()
    {
        if (_queue is not null || _hasEnded)
        {
            return !_hasEnded;
        }

        var descriptor = Libc.CreateEventQueue(Libc.NonBlocking | Libc.CloseOnExec);
        if (descriptor < 0)
        {
            _hasEnded = true;
            return false;
        }

        _queue = new SafeFileHandle(descriptor, ownsHandle: true);
        // All of root's processes share this limit, and each watch keeps about 1 KiB of the kernel's memory.
        _maxWatches = Math.Min(MaxEntries, int.Parse(File.ReadAllText("/proc/sys/fs/inotify/max_user_watches")) / 4);
        Background.Start(() =>
        {
            while (Receive())
            {
                Thread.Sleep(s_interval);
            }
        });
        return true;
    }

    /// <returns>False unless the queue is open.</returns>
    private bool Receive()
    {
        lock (_lock)
        {
            if (_queue is null)
            {
                return false;
            }

            int length;
            do
            {
                length = (int)Math.Max(0, Libc.Read(_queue, _buffer, _buffer.Length));
                Parse(_buffer.AsSpan(0, length));
            } while (length > _buffer.Length / 2);
            return true;
        }
    }

    // struct inotify_event has the watch, the mask, a cookie and the length of the name, and then the name with zeros after it.
    private void Parse(ReadOnlySpan<byte> records)
    {
        while (!records.IsEmpty)
        {
            var watch = MemoryMarshal.Read<int>(records);
            var mask = MemoryMarshal.Read<uint>(records[4..]);
            var end = HeaderSize + MemoryMarshal.Read<int>(records[12..]);
            if (mask == Overflow)
            {
                _events.Keys.ToList().ForEach(root => _events[root] = null);
            }
            else if (mask == WatchRemoved)
            {
                _watches.Remove(watch);
            }
            else
            {
                Record(
                    watch,
                    Encoding.Latin1.GetString(records[HeaderSize..end].TrimEnd((byte)0)),
                    (FileEvents)mask & All
                );
            }

            records = records[end..];
        }
    }

    private void Record(int watch, string name, FileEvents kind)
    {
        foreach (var (root, directory) in _watches.GetValueOrDefault(watch) ?? [])
        {
            if (_events[root] is { } events && !directory.IsGone)
            {
                CollectionsMarshal.GetValueRefOrAddDefault(events, new EntryName(directory, name), out _) |= kind;
                _events[root] = events.Count > MaxEntries ? null : events;
            }
        }
    }
}
