using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Transfers;

/// <summary>The way of one volume from the store to its node: its place in the queues, and how far it is.</summary>
/// <param name="link">The queue for reads from the store.</param>
/// <param name="slots">The queue of its node, or that of all helper pods.</param>
internal sealed class VolumeTransfer(
    VolumeSnapshot snapshot,
    int rank,
    RankedQueue link,
    RankedQueue slots,
    TimeProvider clock
) : IPackReads
{
    // The directories and small files of one volume must not wait for the packs of another.
    private const int SmallRead = 256 << 10;

    // Longer than the time between two runs of restic for one database.
    private static readonly TimeSpan s_idle = TimeSpan.FromSeconds(5);

    private RankedQueue.Turn? _reserved;
    private long _activeAt;
    private long _read;
    private long _sent;
    private long _written;

    public VolumeSnapshot Snapshot => snapshot;

    /// <summary>While one of these uses the link, it starts no large read.</summary>
    public IReadOnlyList<VolumeTransfer> YieldsTo { get; init; } = [];

    /// <summary>Bytes of its files that are on the node.</summary>
    public long Done { get; private set; }

    /// <summary>What this process has fetched. restic writes nothing until a whole pack has arrived, so the bytes on their way count too.</summary>
    public long Fetched => Math.Max(_sent, _written);

    private bool IsActive => _activeAt != 0 && clock.GetElapsedTime(_activeAt) < s_idle;

    /// <summary>Joins the queue now, so that the order does not depend on which step starts first.</summary>
    public void Reserve() => _reserved = slots.Join(rank);

    public void CancelReservation() => Interlocked.Exchange(ref _reserved, null)?.Dispose();

    public async Task<T> InTurnAsync<T>(Func<Task<T>> work, CancellationToken cancellationToken)
    {
        using var turn = Interlocked.Exchange(ref _reserved, null) ?? slots.Join(rank);
        await turn.Started.WaitAsync(cancellationToken);
        _activeAt = clock.GetTimestamp();
        var result = await work();
        Advance(snapshot.Bytes);
        return result;
    }

    public ResticProgress OpenOutput() => new(snapshot.Name, clock, progress => Advance(progress.Done ?? 0));

    public async Task RunAsync(long bytes, Func<Task> read, CancellationToken cancellationToken)
    {
        while (bytes > SmallRead && YieldsTo.Any(other => other.IsActive))
        {
            await Task.Delay(s_idle / 10, clock, cancellationToken);
        }

        using var turn = bytes > SmallRead ? link.Join(rank) : null;
        await (turn?.Started ?? Task.CompletedTask).WaitAsync(cancellationToken);
        await read();
        Interlocked.Add(ref _read, bytes);
    }

    public void Observe(ReadOnlySpan<byte> bytes)
    {
        _activeAt = clock.GetTimestamp();
        Interlocked.Add(ref _sent, bytes.Length);
    }

    private void Advance(long bytes)
    {
        var added = Math.Clamp(bytes, Done, snapshot.Bytes) - Done;
        Done += added;

        // restic counts what an earlier attempt has left before it reads any data.
        _written += _read > SmallRead ? added : 0;
    }
}
