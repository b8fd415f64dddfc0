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
    private DateTimeOffset _newest;
    private DateTimeOffset? _openChange;

    /// <param name="next">The header of the next segment, as if it were empty.</param>
    /// <param name="stored">Called for each segment.</param>
    public SegmentWriter(SegmentSigner signer, SegmentHeader next, TimeProvider clock, Action<SegmentHeader> stored)
    {
        (_signer, _clock, _stored, _data) = (signer, clock, stored, signer.NewScratch());
        (_next, _newest) = (next with { Resumed = true }, next.Since);
    }

    /// <summary>The end of the last whole transaction.</summary>
    public LogPosition Position => _next.To;

    /// <inheritdoc cref="SegmentHeader.Until"/>
    public DateTimeOffset Until => _next.Until;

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
            PlainSize = 0,
            StoredDigest = null,
        };

    /// <summary>Adds a record to the current transaction. Times never decrease, even if the clock does.</summary>
    public void Add(ChangeRecord record)
    {
        _newest = record.Time > _newest ? record.Time : _newest;
        (record with { Time = _newest }).WriteTo(_data);
        _openChange = record.IsChange ? _newest : _openChange;
    }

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
    public async Task ConfirmAsync(DateTimeOffset until, CancellationToken cancellationToken)
    {
        _next = _next with { Until = until > Until ? until : Until };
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

    private async Task StoreAsync(CancellationToken cancellationToken)
    {
        Abandon();
        var stored = await _signer.PutAsync(_next with { WrittenAt = _clock.GetUtcNow() }, _data, cancellationToken);
        (_next, _committed) = (After(stored), 0);
        Abandon();
        _stored(stored);
    }
}
