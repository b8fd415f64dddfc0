using Dr.Node.Linux;
using Dr.Node.Processes;
using Dr.Node.Protocol;

namespace Dr.Node.Scratch;

/// <summary>A directory in which a session may use space. It watches the free space, and removes the scratch directory at the end.</summary>
internal sealed class SpaceReservation : IDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    private readonly OpenDirectory _directory;
    private readonly ManualResetEventSlim _released = new();
    private ScratchMount? _mount;
    private long _floor;

    private SpaceReservation(OpenDirectory directory) => _directory = directory;

    public SpaceReserved Reply => new(Parent, ScratchDirectories.OwnName);

    public string ScratchPath => Path.Combine(Parent, ScratchDirectories.OwnName);

    /// <summary>The bytes that the session may still use.</summary>
    public long Remaining => FileSystemStatus.Of(_directory.Handle).Free - _floor;

    // See ScratchMount.Attach.
    private string Parent =>
        _mount is null ? _directory.Path : Path.Combine(_directory.Path, ScratchDirectories.OwnName);

    /// <param name="exhausted">Called on another thread if the free space falls too low.</param>
    public static SpaceReservation Acquire(
        ReserveSpace request,
        Action<Failure> exhausted,
        CancellationToken cancellationToken
    )
    {
        var reservation = new SpaceReservation(OpenDirectoryOf(request));
        try
        {
            reservation._floor = reservation.Prepare(request, cancellationToken);
            Background.Start(() => reservation.Watch(reservation._floor, exhausted));
            return reservation;
        }
        catch
        {
            reservation.Dispose();
            throw;
        }
    }

    public static UsableSpace Measure(ReserveSpace request, CancellationToken cancellationToken)
    {
        using var mount = request.MountedIn is { } target ? ScratchMount.Open(target) : null;
        using var directory = OpenDirectoryOf(request);
        var (free, floor) = ReadSpace(directory, request, ScratchDirectories.Measure(directory, cancellationToken));
        return new UsableSpace(Math.Max(0, free - floor));
    }

    /// <summary>The free space that must remain. Pure.</summary>
    public static long FloorOf(ReserveSpace request, long free, long size, bool isMemory)
    {
        if (isMemory && (request.Limit is not null || request.MountedIn is not null))
        {
            // A pod's temporary space in memory counts against its memory limit.
            return free;
        }

        var floor = SpaceRule.FloorOf(free, size, request.IsNodeDisk);
        if (request.Limit is { } limit)
        {
            floor = Math.Max(floor, free - limit);
        }

        // A mount holds a whole database, so it gets nothing of a node's disk that is nearly full.
        if (request is { IsNodeDisk: true, MountedIn: not null })
        {
            floor = Math.Max(floor, SpaceRule.EvictionLimitOf(size));
        }

        return floor;
    }

    public void Dispose()
    {
        _released.Set();
        _mount?.Detach();
        _mount?.Dispose();
        ScratchDirectories.RemoveOwn(_directory);
        _directory.Dispose();
    }

    private static OpenDirectory OpenDirectoryOf(ReserveSpace request) =>
        request.Process is { } process
            ? ProcessTable.OpenDirectoryOf(process, request.Directory)
            : OpenDirectory.Open(request.Directory);

    /// <param name="reclaimable">Used bytes that count as free.</param>
    private static (long Free, long Floor) ReadSpace(OpenDirectory directory, ReserveSpace request, long reclaimable)
    {
        if (Libc.FileSystemStatus(directory.Handle, out var status) != 0)
        {
            throw Libc.Failure($"measure the free space of {request.Directory}");
        }

        var free = status.Free + reclaimable;
        return (free, FloorOf(request, free, status.Blocks * status.BlockSize, status.IsMemory));
    }

    /// <returns>The floor.</returns>
    private long Prepare(ReserveSpace request, CancellationToken cancellationToken)
    {
        if (request.MountedIn is { } target)
        {
            WaitForOtherMounts(cancellationToken);
            _mount = ScratchMount.Open(target);
        }

        ScratchDirectories.RemoveAbandoned(_directory);
        var (free, floor) = ReadSpace(_directory, request, reclaimable: 0);
        if (free - request.Needed < floor)
        {
            throw new RequestFailedException(FailureKind.NoSpace, $"{Math.Max(0, free - floor)} bytes may be used");
        }

        _mount?.Attach(_directory);
        return floor;
    }

    // Two large copies that each fit would otherwise both run out of space. Closing the directory releases the lock. On a file system
    // without locks, the floor still protects the disk.
    private void WaitForOtherMounts(CancellationToken cancellationToken)
    {
        while (Libc.LockFile(_directory.Handle, Libc.TryExclusive) != 0 && Libc.LastError == Libc.WouldBlock)
        {
            cancellationToken.WaitHandle.WaitOne(s_interval);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private void Watch(long floor, Action<Failure> exhausted)
    {
        try
        {
            while (!_released.Wait(s_interval))
            {
                if (Libc.FileSystemStatus(_directory.Handle, out var status) == 0 && status.Free < floor)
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
