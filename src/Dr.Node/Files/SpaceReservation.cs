using System.Diagnostics;
using Dr.Node.Linux;
using Dr.Node.Protocol;

namespace Dr.Node.Files;

/// <summary>A directory in which a session may use space. It watches the free space, and removes the scratch directory at the end.</summary>
internal sealed class SpaceReservation : IDisposable
{
    private const long MemoryFileSystem = 0x01021994;

    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    private readonly OpenDirectory _directory;
    private readonly string _scratch = $"{SpaceReserved.ScratchPrefix}{Environment.ProcessId}";
    private readonly ManualResetEventSlim _released = new();

    private SpaceReservation(OpenDirectory directory) => _directory = directory;

    public SpaceReserved Reply => new(_directory.Path, _scratch);

    public string ScratchPath => Path.Combine(_directory.Path, _scratch);

    /// <param name="exhausted">Called on another thread if the free space falls too low.</param>
    public static SpaceReservation Acquire(ReserveSpace request, Action<Failure> exhausted)
    {
        var reservation = new SpaceReservation(OpenDirectoryOf(request));
        try
        {
            reservation.RemoveAbandonedScratch();
            var floor = reservation.RequireSpace(request);
            Background.Start(() => reservation.Watch(floor, exhausted));
            return reservation;
        }
        catch
        {
            reservation._directory.Dispose();
            throw;
        }
    }

    /// <summary>The free space that must remain. Pure.</summary>
    public static long FloorOf(ReserveSpace request, long free, long size, bool isMemory)
    {
        if (request.Limit is not null && isMemory)
        {
            // A pod's temporary space in memory counts against its memory limit.
            return free;
        }

        var floor = free / 2;
        if (request.Limit is { } limit)
        {
            floor = Math.Max(floor, free - limit);
        }

        // The kubelet evicts pods when less than 15% of a node's disk is free. On a disk that is fuller already, half of the rest may be used.
        var evictionLimit = size / 6;
        if (request.IsNodeDisk && free > evictionLimit)
        {
            floor = Math.Max(floor, evictionLimit);
        }

        return floor;
    }

    public void Dispose()
    {
        _released.Set();
        Remove(_scratch);
        _directory.Dispose();
    }

    private static OpenDirectory OpenDirectoryOf(ReserveSpace request)
    {
        if (request.Process is not { Id: var process })
        {
            return OpenDirectory.Open(request.Directory);
        }

        // A link in the container with an absolute target leads to the node's own files. Those are on a mount that the container lacks.
        var directory = OpenDirectory.Open($"/proc/{process}/root{request.Directory}");
        var mountId = directory.MountId;
        if (MountTable.Read($"{process}").Exists(mount => mount.Id == mountId))
        {
            return directory;
        }

        directory.Dispose();
        throw new RequestFailedException(FailureKind.Other, $"{request.Directory} is outside the container");
    }

    // rm follows no link, also if the pod replaces a directory while it is removed.
    private void Remove(string name)
    {
        if (FileStatus.TryRead(_directory.Handle, new FileName(name), out _))
        {
            using var remover = Process.Start(
                NodePrograms.Find("rm"),
                ["-rf", "--", Path.Combine(_directory.Path, name)]
            );
            remover.WaitForExit();
        }
    }

    // A power cut leaves the scratch directories of other sessions.
    private void RemoveAbandonedScratch()
    {
        var names = _directory.ReadNames().Select(name => name.ToString());
        foreach (
            var name in names.Where(name => name.StartsWith(SpaceReserved.ScratchPrefix, StringComparison.Ordinal))
        )
        {
            var process = name[(name.LastIndexOf('-') + 1)..];
            if (name == _scratch || !Directory.Exists($"/proc/{process}"))
            {
                Remove(name);
            }
        }
    }

    /// <returns>The floor.</returns>
    private long RequireSpace(ReserveSpace request)
    {
        if (Libc.FileSystemStatus(_directory.Handle, out var status) != 0)
        {
            throw Libc.Failure($"measure the free space of {request.Directory}");
        }

        var free = status.AvailableBlocks * status.BlockSize;
        var floor = FloorOf(request, free, status.Blocks * status.BlockSize, status.Type == MemoryFileSystem);
        return free - request.Needed >= floor
            ? floor
            : throw new RequestFailedException(FailureKind.NoSpace, $"{free - floor} bytes may be used");
    }

    private void Watch(long floor, Action<Failure> exhausted)
    {
        try
        {
            while (!_released.Wait(s_interval))
            {
                if (
                    Libc.FileSystemStatus(_directory.Handle, out var status) == 0
                    && status.AvailableBlocks * status.BlockSize < floor
                )
                {
                    exhausted(new Failure(FailureKind.NoSpace, $"less than {floor} bytes are free"));
                    return;
                }
            }
        }
        catch (ObjectDisposedException)
        {
            // The session has ended between the two calls.
        }
    }
}
