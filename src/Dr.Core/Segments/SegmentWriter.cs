namespace Dr.Segments;

/// <summary>Collects the transactions of one source and appends them to a chain. After a failure, use a new one from the store's state.</summary>
public sealed class SegmentWriter : IDisposable
{
    // Bounds the scratch space while a feed catches up. A segment never ends inside a transaction, so it may be larger.
    private const long FullSize = 16 << 20;

    private readonly SegmentSigner _signer;
    private readonly TimeProvider _clock;
    private readonly Action<SegmentHeader> _stored;
    private readonly Stream _data;
    private SegmentHeader _next;
    private long _committed;
    private DateTimeOffset? _openChange;

    /// <param name="next">The header of the next segment, as if it were empty.</param>
    /// <param name="stored">Called for each segment.</param>
    public SegmentWriter(SegmentSigner signer, SegmentHeader next, TimeProvider clock, Action<SegmentHeader> stored)
    {
        (_signer, _clock, _stored, _data) = (signer, clock, stored, signer.NewScratch());
        (_next, NewestRecord) = (next with { Resumed = true }, Later(next.Since, next.Replica?.NewestRecord));
    }

    /// <summary>The end of the last whole transaction.</summary>
    public LogPosition Position => _next.To;

    /// <inheritdoc cref="SegmentHeader.Until"/>
    public DateTimeOffset Until => _next.Until;

    /// <inheritdoc cref="SegmentHeader.Replica"/>
    public ReplicaState? Replica => _next.Replica;

    /// <summary>A record with an earlier time gets this one.</summary>
    public DateTimeOffset NewestRecord { get; private set; }

    /// <inheritdoc cref="SegmentHeader.Index"/>
    public StreamIndex? Index
    {
        get => _next.Index;
        set => _next = _next with { Index = value };
    }

    /// <summary>The header of the next segment, as far as it is known.</summary>
    public SegmentHeader Next => _next;

    public ChangeFingerprints Fingerprints => _signer.Fingerprints;

    /// <summary>The header of an empty segment that follows another.</summary>
    public static SegmentHeader After(SegmentHeader previous) =>
        previous with
        {
            Number = previous.Number + 1,
            Previous = previous.OwnDigest,
            From = previous.To,
            Since = previous.Until,
            LastChange = null,
            Inexact = previous.Inexact?.Until > previous.Until ? previous.Inexact : null,
            PlainSize = 0,
            StoredDigest = null,
        };

    /// <summary>Adds a record to the current transaction. Times never decrease, even if the clock does.</summary>
    public void Add(ChangeRecord record)
    {
        NewestRecord = Later(NewestRecord, record.Time);
        (record with { Time = NewestRecord }).WriteTo(_data);
        _openChange = record.IsChange ? NewestRecord : _openChange;
    }

    /// <summary>Records that a replay to these moments may lack transactions. They must not be confirmed yet.</summary>
    public void MarkInexact(TimeRange moments) => _next = _next with { Inexact = moments.Union(_next.Inexact) };

    /// <summary>Ends the current transaction, which may have no records.</summary>
    public Task CommitAsync(LogPosition position, CancellationToken cancellationToken)
    {
        if (_openChange is not null || position != _next.To)
        {
            _next = _next with { To = position, LastChange = _openChange ?? _next.LastChange };
        }

        (_committed, _openChange) = (_data.Position, null);
        return _committed >= FullSize ? StoreAsync(cancellationToken) : Task.CompletedTask;
    }

    /// <summary>Discards the records of the current transaction.</summary>
    public void Abandon()
    {
        (_data.Position, _openChange) = (_committed, null);
        _data.SetLength(_committed);
    }

    /// <summary>Stores a segment which says that every transaction up to that time has been committed here.</summary>
    public Task ConfirmAsync(DateTimeOffset until, CancellationToken cancellationToken) =>
        ConfirmAsync(until, replica: null, cancellationToken);

    /// <summary>The same for a server that may be a replica.</summary>
    public async Task ConfirmAsync(DateTimeOffset until, ReplicaState? replica, CancellationToken cancellationToken)
    {
        _next = _next with { Until = Later(Until, until), Replica = replica };
        await StoreAsync(cancellationToken);
        _next = _next with { Resumed = false };
    }

    /// <summary>Stores the whole transactions so far as the last segment of the chain.</summary>
    public Task EndAsync(string gap, CancellationToken cancellationToken)
    {
        _next = _next with { Gap = gap };
        return StoreAsync(cancellationToken);
    }

    public void Dispose() => _data.Dispose();

    private static DateTimeOffset Later(DateTimeOffset time, DateTimeOffset? other) =>
        other > time ? other.Value : time;

    private async Task StoreAsync(CancellationToken cancellationToken)
    {
        Abandon();
        var header = _next with
        {
            WrittenAt = _clock.GetUtcNow(),
            Replica = Replica is null ? null : Replica with { NewestRecord = NewestRecord },
        };
        var stored = await _signer.PutAsync(header, _data, cancellationToken);
        (_next, _committed) = (After(stored), 0);
        Abandon();
        _stored(stored);
    }
}
