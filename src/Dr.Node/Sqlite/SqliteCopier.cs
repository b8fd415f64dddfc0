using Dr.Node.Linux;
using Dr.Node.Protocol;
using Microsoft.Win32.SafeHandles;

namespace Dr.Node.Sqlite;

/// <summary>
/// Copies an SQLite database while it is written, under the locks that a reader takes. It never parses the files, which a pod controls.
/// </summary>
/// <param name="directory">Holds the database.</param>
/// <param name="name">Of the database.</param>
/// <param name="target">The path of the copy.</param>
internal sealed class SqliteCopier(OpenDirectory directory, string name, string target)
{
    private const int MaxAttempts = 5;
    private const int WalHeaderSize = 32;
    private const int BufferSize = 1 << 20;
    private const string Journal = "-journal";
    private const string Wal = "-wal";
    private const string WalIndex = "-shm";

    // F_OFD_SETLKW. Such a lock belongs to the open file, and ends when that is closed.
    private const int WaitForLock = 38;

    private static readonly TimeSpan s_lockTimeout = TimeSpan.FromSeconds(5);

    // The SHARED range of the database blocks commits in rollback mode. In WAL mode it only keeps the WAL from being deleted.
    private static readonly LockedRange s_shared = new(0x40000002, 510);

    // Read locks 0 and 1 of the WAL index block checkpoints, and a restart of the WAL. Writers continue.
    private static readonly LockedRange s_walReaders = new(123, 2);

    private static readonly string[] s_suffixes = ["", Journal, Wal];

    /// <returns>The paths of the copies.</returns>
    /// <exception cref="IOException">No copy is left.</exception>
    public List<string> Run(CancellationToken cancellationToken)
    {
        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            var isConsistent = false;
            try
            {
                isConsistent = TryCopy(cancellationToken);
            }
            catch (IOException exception) when (attempt < MaxAttempts && !IsFinal(exception))
            {
                // The application may have replaced one of the files.
            }
            finally
            {
                if (!isConsistent)
                {
                    Copies().ForEach(File.Delete);
                }
            }

            if (isConsistent)
            {
                return Copies();
            }
        }

        throw new RequestFailedException(FailureKind.Other, "it changed in spite of its locks");
    }

    private static bool IsFinal(IOException exception) =>
        exception is RequestFailedException { Kind: FailureKind.NotFound or FailureKind.Locked };

    private List<string> Copies() => [.. s_suffixes.Select(suffix => target + suffix).Where(File.Exists)];

    /// <returns>False if the database changed meanwhile.</returns>
    private bool TryCopy(CancellationToken cancellationToken)
    {
        using var database =
            OpenBeside("") ?? throw new RequestFailedException(FailureKind.NotFound, $"{name} does not exist");
        Lock(database, s_shared);
        using var walIndex = OpenBeside(WalIndex);
        if (walIndex is not null)
        {
            Lock(walIndex, s_walReaders);
        }

        var before = FileStatus.Of(database);
        Copy(database, "", cancellationToken);
        using var journal = OpenBeside(Journal);
        if (journal is not null)
        {
            Copy(journal, Journal, cancellationToken);
        }

        using var wal = OpenBeside(Wal);
        if (wal is not null)
        {
            Copy(wal, Wal, cancellationToken);
        }

        // A restart of the WAL that began before the lock shows in its header.
        var isWalRestarted = wal is not null && !HasHeaderOfCopy(wal);
        return !isWalRestarted && IsUnchanged(database, before);
    }

    // A connection that began after the locks were taken has its own WAL index, and shows in the database's ctime.
    private bool IsUnchanged(SafeFileHandle database, FileStatus before)
    {
        var after = FileStatus.Of(database);
        return after.Changed == before.Changed
            && after.Size == before.Size
            && FileStatus.TryRead(directory.Handle, OpenDirectory.NameOf(name), out var named)
            && named.IsSameFile(after);
    }

    private bool HasHeaderOfCopy(SafeFileHandle wal)
    {
        using var copy = File.OpenHandle(target + Wal);
        var copied = ReadHeader(copy);
        return copied.Length == 0 || copied.AsSpan().SequenceEqual(ReadHeader(wal));

        static byte[] ReadHeader(SafeFileHandle file)
        {
            var header = new byte[WalHeaderSize];
            return header[..RandomAccess.Read(file, header, 0)];
        }
    }

    /// <returns>Null if there is no such entry.</returns>
    /// <exception cref="IOException">The entry is not a regular file. Without it, the copy would lack what the application has.</exception>
    private SafeFileHandle? OpenBeside(string suffix)
    {
        var entry = OpenDirectory.NameOf(name + suffix);
        try
        {
            return directory.OpenFile(entry);
        }
        catch (RequestFailedException exception) when (exception.Kind == FailureKind.NotFound)
        {
            return FileStatus.TryRead(directory.Handle, entry, out _)
                ? throw new IOException($"{entry} is not a regular file", exception)
                : null;
        }
    }

    // The call has no time limit of its own. If it succeeds later, its lock ends at once, because the file has been closed.
    private static void Lock(SafeFileHandle file, LockedRange range)
    {
        var isLocked = false;
        var waiter = Background.Start(() => isLocked = WaitFor(file, range));
        if (!waiter.Join(s_lockTimeout) || !isLocked)
        {
            throw new RequestFailedException(FailureKind.Locked, "it stayed locked");
        }
    }

    private static bool WaitFor(SafeFileHandle file, LockedRange range)
    {
        while (Libc.Lock(file, WaitForLock, range) != 0)
        {
            if (Libc.LastError != Libc.Interrupted)
            {
                return false;
            }
        }

        return true;
    }

    // A WAL grows meanwhile. What is appended after the start belongs to later transactions.
    private void Copy(SafeFileHandle source, string suffix, CancellationToken cancellationToken)
    {
        var status = FileStatus.Of(source);
        using var copy = File.OpenHandle(target + suffix, FileMode.CreateNew, FileAccess.Write);
        var buffer = new byte[Math.Min(BufferSize, status.Size)];
        for (var position = 0L; position < status.Size; )
        {
            cancellationToken.ThrowIfCancellationRequested();
            var wanted = (int)Math.Min(buffer.Length, status.Size - position);
            var count = RandomAccess.Read(source, buffer.AsSpan(0, wanted), position);
            if (count == 0)
            {
                break;
            }

            RandomAccess.Write(copy, buffer.AsSpan(0, count), position);
            position += count;
        }

        // Only root may give a file away. A login without root copies only files that it may read anyway.
        _ = Libc.ChangeOwner(copy, status.User, status.Group);
        File.SetUnixFileMode(copy, File.GetUnixFileMode(source));
        File.SetLastWriteTimeUtc(copy, File.GetLastWriteTimeUtc(source));
    }
}
