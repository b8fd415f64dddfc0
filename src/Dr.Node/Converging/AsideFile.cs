using System.Diagnostics;
using Dr.Node.Linux;
using Microsoft.Win32.SafeHandles;

namespace Dr.Node.Converging;

/// <summary>A regular file that has changed since the baseline. It knows whether its copy can be trusted, and whether the file only grows.</summary>
internal sealed class AsideFile(AsideLimits limits) : IDisposable
{
    // Up to this size, reading a file again is as quick as the rest of a round.
    private const int SmallSize = 256 << 10;

    // A log may be rotated once.
    private const int MaxRewritesOfLog = 1;

    private static readonly TimeSpan s_longestWait = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_idle = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longestUnrest = TimeSpan.FromSeconds(5);

    private TimeSpan _readTime;
    private long? _unrestSince;
    private ulong _stamp;
    private long _stampSeen;
    private int _rewrites;

    public AsideCopy Copy { get; } = new(limits);

    /// <summary>The copy was made after the tick of its stamp had ended, so the same stamp means the same content.</summary>
    public bool IsSettled { get; set; }

    /// <summary>The open file while it only grows; otherwise null.</summary>
    public SafeFileHandle? Growing { get; private set; }

    public FileTime Modified { get; private set; }

    public bool IsSmall => Copy.Length <= SmallSize;

    /// <summary>Whether each round must check it. Databases write to large files with asynchronous I/O, which causes no events.</summary>
    public bool NeedsPolling => !IsSettled || Growing is not null || (_rewrites > 0 && !IsSmall);

    /// <summary>For some seconds, it has been written more often than it can be read.</summary>
    public bool NeverRests => _unrestSince is { } since && Stopwatch.GetElapsedTime(since) > s_longestUnrest;

    public bool HasStampOf(in FileStatus status) => _stamp == status.Stamp;

    /// <summary>Whether a large file that has spoiled a read must wait for the next one, until it has rested as long as that takes.</summary>
    public bool MustRest(in FileStatus status)
    {
        if (IsSmall || _rewrites == 0)
        {
            return false;
        }

        Observe(status);
        if (Stopwatch.GetElapsedTime(_stampSeen) >= _readTime)
        {
            return false;
        }

        IsSettled = false;
        _unrestSince ??= Stopwatch.GetTimestamp();
        return true;
    }

    /// <param name="distrustsStamp">Its stamp says nothing about its content, as for a mapped file.</param>
    /// <returns>Whether its content has changed.</returns>
    public bool Read(SafeFileHandle source, in FileStatus status, bool distrustsStamp)
    {
        Observe(status);
        var remaining = status.Tick - Stopwatch.GetElapsedTime(_stampSeen);
        var waits = status.Size > SmallSize && remaining > TimeSpan.Zero && remaining < s_longestWait;
        if (waits)
        {
            Thread.Sleep(remaining);
        }

        IsSettled = !distrustsStamp && (waits || remaining <= TimeSpan.Zero);
        FileBlocks.WaitForRunningWrite(source);
        var hadContent = Copy.Length > 0;
        var started = Stopwatch.GetTimestamp();
        var change = Update(source, 0, status.Size);
        (_readTime, _unrestSince) = (Stopwatch.GetElapsedTime(started), null);
        if (
            change == ContentChange.Appended
            && hadContent
            && !distrustsStamp
            && _rewrites <= MaxRewritesOfLog
            && limits.AllowsGrowingFile
        )
        {
            Growing = OpenDirectory.Reopen(source);
            limits.GrowingFiles++;
        }

        return change != ContentChange.None;
    }

    /// <summary>Adds what a growing file has gained until it had this status.</summary>
    /// <returns>False if it has changed in another way.</returns>
    public bool Extend(in FileStatus status)
    {
        if (HasStampOf(status))
        {
            if (IsSmall && Stopwatch.GetElapsedTime(_stampSeen) > s_idle)
            {
                EndGrowth();
            }

            return true;
        }

        Observe(status);
        return Update(Growing!, Math.Min(Copy.Length, status.Size), status.Size) != ContentChange.Rewritten;
    }

    /// <summary>Reads the part of a growing file again that the copy has.</summary>
    /// <returns>False if that has changed.</returns>
    public bool RereadStart() => Update(Growing!, 0, Copy.Length) == ContentChange.None;

    public void EndGrowth()
    {
        if (Growing is not null)
        {
            Growing.Dispose();
            Growing = null;
            limits.GrowingFiles--;
            IsSettled = false;
        }
    }

    public void Dispose()
    {
        EndGrowth();
        Copy.Dispose();
    }

    private void Observe(in FileStatus status)
    {
        if (!HasStampOf(status))
        {
            _stamp = status.Stamp;
            _stampSeen = Stopwatch.GetTimestamp();
            Modified = status.Modified;
        }
    }

    private ContentChange Update(SafeFileHandle source, long start, long length)
    {
        var change = Copy.Update(source, start, length);
        if (change == ContentChange.Rewritten)
        {
            _rewrites++;
            EndGrowth();
        }

        return change;
    }
}
