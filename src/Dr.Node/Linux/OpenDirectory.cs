using System.Runtime.InteropServices;
using Dr.Node.Protocol;
using Microsoft.Win32.SafeHandles;

namespace Dr.Node.Linux;

/// <summary>
/// A directory whose entries a pod may control. Everything below it is opened one name at a time, relative to the open parent and without
/// following links. A link or a rename therefore cannot lead out of it.
/// </summary>
/// <remarks>Its methods throw <see cref="RequestFailedException"/>.</remarks>
internal sealed class OpenDirectory : IDisposable
{
    // Offsets in struct linux_dirent64.
    private const int RecordLengthOffset = 16;
    private const int NameOffset = 19;

    private const int BufferSize = 32 << 10;

    private static readonly int s_flags = Libc.OnlyDirectory | Libc.CloseOnExec;

    private OpenDirectory(SafeFileHandle handle) => Handle = handle;

    public SafeFileHandle Handle { get; }

    /// <summary>A path that leads to it while it is open, also for other processes of this user.</summary>
    public string Path => $"/proc/{Environment.ProcessId}/fd/{Handle.DangerousGetHandle()}";

    /// <summary>Its path without links, as the kernel has it.</summary>
    public string RealPath => new FileInfo(Path).LinkTarget!;

    /// <summary>The id in <c>mountinfo</c> of the mount that it is on.</summary>
    public int MountId
    {
        get
        {
            const string Label = "mnt_id:";
            var lines = File.ReadLines($"/proc/self/fdinfo/{Handle.DangerousGetHandle()}");
            return int.Parse(lines.First(line => line.StartsWith(Label, StringComparison.Ordinal))[Label.Length..]);
        }
    }

    /// <param name="path">Of the node. Its links are followed.</param>
    public static OpenDirectory Open(string path) => new(Own(Libc.Open(path, s_flags), path));

    public OpenDirectory OpenChild(FileName name) =>
        new(Own(Libc.OpenAt(Handle, name.Terminated, s_flags | Libc.NoFollow), name));

    /// <param name="path">Relative to this directory; empty to open it again.</param>
    public OpenDirectory OpenBelow(string path)
    {
        var directory = OpenChild(new FileName("."));
        foreach (var name in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            using var parent = directory;
            directory = parent.OpenChild(NameOf(name));
        }

        return directory;
    }

    /// <summary>Opens a regular file for reading. Anything else counts as not found.</summary>
    public SafeFileHandle OpenFile(FileName name)
    {
        // Opening a FIFO may block, and opening a device may have effects. A descriptor for the path alone opens neither.
        const int OnlyPath = Libc.OnlyPath | Libc.CloseOnExec;
        using var entry = Own(Libc.OpenAt(Handle, name.Terminated, OnlyPath | Libc.NoFollow), name);
        if (!FileStatus.Of(entry).IsRegularFile)
        {
            throw new RequestFailedException(FailureKind.NotFound, $"{name} is not a regular file");
        }

        return Reopen(entry, $"{name}");
    }

    // Without O_NONBLOCK, the call would wait for a process that holds a lease on the file.
    public static SafeFileHandle Reopen(SafeFileHandle file, string name = "a file") =>
        Own(Libc.Open($"/proc/self/fd/{file.DangerousGetHandle()}", Libc.NonBlocking | Libc.CloseOnExec), name);

    /// <summary>Reads at most <paramref name="count"/> bytes from the start of a regular file.</summary>
    public byte[] ReadHead(FileName name, int count)
    {
        using var file = OpenFile(name);
        var head = new byte[count];
        return head[..RandomAccess.Read(file, head, 0)];
    }

    /// <summary>The names of its entries, ordered by their bytes. Call it only once.</summary>
    public List<FileName> ReadNames()
    {
        var names = new List<FileName>();
        Span<byte> buffer = stackalloc byte[BufferSize];
        while (true)
        {
            var length = (int)Libc.ReadDirectory(Handle, buffer, buffer.Length);
            if (length < 0)
            {
                throw Libc.Failure("read a directory");
            }

            if (length == 0)
            {
                names.Sort(FileName.Compare);
                return names;
            }

            AddNames(buffer[..length], names);
        }
    }

    public void Dispose() => Handle.Dispose();

    /// <summary>For a name from Dr.</summary>
    public static FileName NameOf(string name) =>
        name is ".." || name.Contains('/')
            ? throw new RequestFailedException(FailureKind.Other, $"{name} is not the name of an entry")
            : new FileName(name);

    private static void AddNames(ReadOnlySpan<byte> records, List<FileName> names)
    {
        while (!records.IsEmpty)
        {
            var length = MemoryMarshal.Read<ushort>(records[RecordLengthOffset..]);
            var padded = records[NameOffset..length];
            var name = padded[..padded.IndexOf((byte)0)];
            if (!name.SequenceEqual("."u8) && !name.SequenceEqual(".."u8))
            {
                names.Add(new FileName(name));
            }

            records = records[length..];
        }
    }

    private static SafeFileHandle Own<TName>(int descriptor, TName name) =>
        descriptor >= 0 ? new SafeFileHandle(descriptor, ownsHandle: true) : throw Libc.Failure($"open {name}");
}
