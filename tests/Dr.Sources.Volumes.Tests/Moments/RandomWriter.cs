using System.IO.MemoryMappedFiles;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace Dr.Sources.Volumes.Tests.Moments;

/// <summary>Changes the files of some volumes at random, and records their states after each system call.</summary>
internal sealed class RandomWriter : IAsyncDisposable
{
    /// <summary>A directory that is not recorded. It comes first in a listing.</summary>
    public const string Idle = "0";

    private const string IsDirectory = "directory";

    private readonly string[] _volumes;
    private readonly Random _random;
    private readonly SortedDictionary<string, string> _entries = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;
    private int _names;

    public RandomWriter(int seed, string[] volumes)
    {
        _volumes = volumes;
        _random = new Random(seed);
        File.WriteAllBytes(Mapped, new byte[4096]);
        File.WriteAllBytes(Large, Bytes(4 << 20));
        foreach (var volume in volumes)
        {
            File.WriteAllBytes($"{volume}/log", Bytes(300_000));
            Record(volume);
        }

        _running = Task.Factory.StartNew(Run, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Read it after the writer has ended.</summary>
    public List<WriterState> States { get; } = [];

    private string Mapped => $"{_volumes[0]}/mapped";

    private string Large => $"{_volumes[^1]}/large";

    public static string DigestOf(string volume) => DigestOf(volume, Tree(volume).ToDictionary(path => path, Describe));

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
    }

    private static string DigestOf(string volume, IDictionary<string, string> entries)
    {
        var lines = entries
            .Where(entry => IsWithin(entry.Key, volume))
            .Select(entry => $"{entry.Key[volume.Length..]} {entry.Value}");
        return Hash(Encoding.UTF8.GetBytes(string.Join('\n', lines.Order(StringComparer.Ordinal))));
    }

    private static string Hash(byte[] bytes) => Convert.ToHexString(SHA256.HashData(bytes));

    private static bool IsWithin(string path, string directory) =>
        $"{path}/".StartsWith($"{directory}/", StringComparison.Ordinal);

    private static string Describe(string path) => Directory.Exists(path) ? IsDirectory : Hash(File.ReadAllBytes(path));

    private static string[] Tree(string path) =>
        Directory.Exists(path)
            ?
            [
                path,
                .. Directory
                    .GetFileSystemEntries(path)
                    .Where(entry => Path.GetFileName(entry) != Idle)
                    .SelectMany(Tree),
            ]
            : [path];

    [DllImport("libc", EntryPoint = "link", BestFitMapping = false)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int Link(
        [MarshalAs(UnmanagedType.LPUTF8Str)] string from,
        [MarshalAs(UnmanagedType.LPUTF8Str)] string to
    );

    private void Run()
    {
        using var file = new FileStream(Mapped, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        using var mapping = MemoryMappedFile.CreateFromFile(
            file,
            null,
            0,
            MemoryMappedFileAccess.ReadWrite,
            default,
            leaveOpen: true
        );
        using var view = mapping.CreateViewAccessor();
        while (!_stop.IsCancellationRequested)
        {
            for (var burst = _random.Next(1, 8); burst > 0; burst--)
            {
                Change(Any(_volumes), view);
            }

            Thread.Sleep(_random.Next(10) == 0 ? 150 : _random.Next(20));
        }
    }

    private void Change(string volume, MemoryMappedViewAccessor view)
    {
        var directories = _entries
            .Keys.Where(path => IsWithin(path, volume) && _entries[path] == IsDirectory)
            .ToArray();
        var files = _entries.Keys.Where(path => IsWithin(path, volume) && Path.GetFileName(path)[0] == 'f').ToArray();
        var newFile = $"{Any(directories)}/f{++_names}";
        switch (files.Length < 10 ? 0 : _random.Next(files.Length > 40 ? 2 : 0, 14))
        {
            case 0 or 1:
                Write(newFile, FileMode.CreateNew, _ => 0);
                break;
            case 2:
                Write(Any(files), FileMode.Truncate, _ => 0);
                break;
            case 3 or 4:
                Write(Any(files), FileMode.Open, _random.NextInt64);
                break;
            case 5:
                Write(Any(files), FileMode.Open, length => length);
                break;
            case 6:
                Write($"{volume}/log", FileMode.Open, length => length, maxBytes: 100);
                break;
            case 7:
                Move(Any(files), _random.Next(2) == 0 ? newFile : Any(files));
                break;
            case 8:
                var deleted = Any(files);
                File.Delete(deleted);
                Record(deleted);
                break;
            case 9:
                view.Write(_random.Next(4096), (byte)_names);
                Record(Mapped);
                break;
            case 10:
                Assert.Equal(0, Link(Any(files), newFile));
                Record(newFile);
                break;
            case 11:
                Write(Large, FileMode.Open, _random.NextInt64, maxBytes: 100);
                break;
            default:
                ChangeDirectories(directories);
                break;
        }
    }

    private void ChangeDirectories(string[] directories)
    {
        var target = $"{Any(directories)}/d{++_names}";
        if (directories.Length < 6)
        {
            Directory.CreateDirectory(target);
            Record(target);
            return;
        }

        var directory = Any(directories[1..]);
        if (Tree(directory).Length == 1)
        {
            Directory.Delete(directory);
            Record(directory);
        }
        else
        {
            Move(directory, target);
        }
    }

    private void Move(string from, string to)
    {
        if (IsWithin(to, from))
        {
            return;
        }

        if (Directory.Exists(from))
        {
            Directory.Move(from, to);
        }
        else
        {
            File.Move(from, to, overwrite: true);
        }

        Record(from, to);
    }

    private void Write(string path, FileMode mode, Func<long, long> positionIn, int maxBytes = 0)
    {
        // Its other names have the same content.
        var content = _entries.GetValueOrDefault(path);
        string[] names = [path, .. _entries.Where(entry => entry.Value == content).Select(entry => entry.Key)];
        using var file = File.OpenHandle(path, mode, FileAccess.Write, FileShare.ReadWrite);
        if (mode != FileMode.Open)
        {
            Record(names);
        }

        var length = RandomAccess.GetLength(file);
        var position = positionIn(length);
        var most = maxBytes > 0 ? maxBytes : Any([100, 100, 5_000, 5_000, 300_000]);
        RandomAccess.Write(file, Bytes(_random.Next(1, most)), position);
        Record(names);
        States[^1] = States[^1] with { IsAppend = position == length };
    }

    private void Record(params string[] paths)
    {
        var now = TimeProvider.System.GetUtcNow();
        foreach (var path in paths)
        {
            _entries.Keys.Where(known => IsWithin(known, path)).ToList().ForEach(known => _entries.Remove(known));
            foreach (var entry in Tree(path).Where(Path.Exists))
            {
                _entries[entry] = Describe(entry);
            }
        }

        States.Add(new WriterState(now, [.. _volumes.Select(volume => DigestOf(volume, _entries))], IsAppend: false));
    }

    private T Any<T>(T[] items) => items[_random.Next(items.Length)];

    private byte[] Bytes(int count)
    {
        var bytes = new byte[count];
        _random.NextBytes(bytes);
        return bytes;
    }
}

/// <param name="At">Just after the call that has led to it.</param>
/// <param name="Digests">Of each volume.</param>
internal sealed record WriterState(DateTimeOffset At, string[] Digests, bool IsAppend);
