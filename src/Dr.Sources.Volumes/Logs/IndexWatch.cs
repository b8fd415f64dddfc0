using Dr.Segments;

namespace Dr.Sources.Volumes.Logs;

/// <summary>Reads the newest index, and waits for later ones, because a requested moment is often only seconds old.</summary>
internal sealed class IndexWatch(SegmentReader segments, TimeProvider clock)
{
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    private Poll? _poll;

    /// <summary>Null if the store has none.</summary>
    public SegmentHeader? Newest { get; private set; }

    /// <summary>Within this time, a running service has stored a commit.</summary>
    public TimeSpan Timeout => TimeSpan.FromSeconds(3 * Newest?.Index?.EverySeconds ?? 0) + s_grace;

    /// <summary>Takes the last index that was written by a time in place of the newest.</summary>
    public async Task ReadUntilAsync(DateTimeOffset time, CancellationToken cancellationToken)
    {
        var chains = await segments.OutlineAsync(StreamIndex.Source, cancellationToken);
        if (chains.LastOrDefault(chain => chain.Id.Time <= time) is { } chain)
        {
            var later = await segments.SeekAsync(chain, header => header.WrittenAt > time, cancellationToken);
            Newest = await segments.FirstIntactAsync(
                chain,
                later is null ? chain.Numbers.Reverse() : [later.Number - 1],
                cancellationToken
            );
        }
    }

    /// <summary>Takes the index after <see cref="Newest"/>, which must not be null.</summary>
    /// <returns>False if there is none yet.</returns>
    public async Task<bool> AdvanceAsync(CancellationToken cancellationToken)
    {
        var next = await segments.FirstIntactAsync(
            new(Newest!.Source, Newest.Chain, [Newest.Number]),
            [Newest.Number + 1],
            cancellationToken
        );
        Newest = next ?? Newest;
        return next is not null;
    }

    /// <summary>Waits while a running service has not stored some logs up to a time. All calls share one <see cref="Timeout"/>.</summary>
    /// <param name="time">Null to read the index without waiting.</param>
    /// <returns>Whether they have reached it.</returns>
    public async Task<bool> AwaitAsync(
        Func<StreamEnd, bool> isWanted,
        DateTimeOffset? time,
        CancellationToken cancellationToken
    )
    {
        if (_poll is null)
        {
            Newest = await StreamIndex.ReadAsync(segments, cancellationToken);
            _poll = new Poll(clock, Timeout, s_pause);
        }

        while (
            Newest?.Index is { } index
            && index.Streams.Any(end => isWanted(end) && (end.IsStopped ? Newest.Until : end.Until) < time)
        )
        {
            if (
                !await AdvanceAsync(cancellationToken)
                && (clock.GetUtcNow() - Newest.WrittenAt > Timeout || !await _poll.NextAsync(cancellationToken))
            )
            {
                return false;
            }
        }

        return true;
    }
}
