using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Leases;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Segments;
using Dr.Stores;

namespace Dr.Application.Continuous;

/// <summary>
/// Keeps the chain of one source growing. The store is its only state: after any failure it continues behind the last stored segment.
/// Segments are created exclusively, so of several instances one writes, and the others wait until it stops.
/// </summary>
public sealed class SourceFollower(
    FollowedSource source,
    SegmentStore store,
    IFollowerObserver observer,
    TimeProvider clock
)
{
    // A writer that has missed this many intervals, and a grace time for a slow store, is taken to be gone.
    private const int MissedIntervals = 3;
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromSeconds(30);

    // Short, because changes that happen meanwhile get a late time.
    private static readonly TimeSpan s_firstPause = TimeSpan.FromMilliseconds(250);

    // While only the source fails, the end of the chain is not read again for each retry. Writing after a stale end fails.
    private static readonly TimeSpan s_endTrusted = TimeSpan.FromMinutes(1);

    private TimeSpan _pause = s_firstPause;
    private IReadOnlyList<SegmentChain> _chains = [];
    private (SegmentHeader Header, long ReadAt)? _end;

    private TimeSpan Every => source.Options.Every;

    /// <summary>Returns only by cancellation.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RepeatAsync(cancellationToken);
        }
        finally
        {
            await source.Feed.ReleaseAsync();
        }
    }

    private async Task RepeatAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await FollowAsync(cancellationToken);
            }
            catch (StoreException exception) when (exception.Kind == StoreErrorKind.AlreadyExists)
            {
                // Another instance was faster, or the response to an earlier write was lost.
                _end = null;
            }
            // This is the top of a background task, which no failure may end.
            catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
            {
                _end = exception is StoreException ? null : _end;
                observer.Failed(exception);
            }

            await Task.Delay(_pause, clock, cancellationToken);
            _pause = new[] { 2 * _pause, Every, s_longestPause }.Min();
        }
    }

    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        var last = await FindEndAsync(cancellationToken);
        if (await source.Feed.CheckAsync(cancellationToken) is { } obstacle)
        {
            observer.Blocked(obstacle);
            await Task.Delay(s_longestPause, clock, cancellationToken);
            return;
        }

        var next = last is { Gap: null }
            ? SegmentWriter.After(last)
            : await BeginChainAsync(_chains is [.., var chain] ? chain : null, last, cancellationToken);
        if (next is null)
        {
            observer.NeedsPoint();
            return;
        }

        next = next with { By = store.Holders.Current, KeepSeconds = (long)source.Options.Keep.TotalSeconds };
        using var writer = new SegmentWriter(store.Signer, next, clock, Stored);
        try
        {
            await source.Feed.FollowAsync(writer, Every, cancellationToken);
        }
        catch (GapException gap)
        {
            await writer.EndAsync(gap.Message, cancellationToken);
        }
    }

    private async Task<SegmentHeader?> FindEndAsync(CancellationToken cancellationToken)
    {
        if (_end is ({ Gap: null } known, var readAt) && clock.GetElapsedTime(readAt) < s_endTrusted)
        {
            return known;
        }

        _chains = await store.Reader.Listing.UpdateAsync(source.Name, _chains, cancellationToken);
        var last = _chains is [.., var chain] ? await AwaitTurnAsync(chain, cancellationToken) : null;
        _end = last is null ? null : (last, clock.GetTimestamp());
        return last;
    }

    private void Stored(SegmentHeader header)
    {
        (_pause, _end) = (s_firstPause, null);
        observer.Seen(header, isOwn: true);
    }

    /// <summary>Waits while another process is appending to the chain.</summary>
    /// <returns>The last segment. If that is damaged, a stand-in that ends the chain.</returns>
    private async Task<SegmentHeader> AwaitTurnAsync(SegmentChain chain, CancellationToken cancellationToken)
    {
        var last = await store.Reader.FirstIntactAsync(chain, chain.Numbers.Reverse(), cancellationToken);
        if (last?.Number != chain.Numbers[^1])
        {
            last = (last ?? FirstOf(chain.Id, chain.Id.Time, new LogPosition("", 0))) with
            {
                Gap = $"segment {chain.Numbers[^1]} is damaged",
                WrittenAt = clock.GetUtcNow(),
            };
        }

        for (var idle = TimeSpan.Zero; ; idle += Every)
        {
            observer.Seen(last, isOwn: false);
            var isOthers =
                last.Gap is null && last.By != store.Holders.Current && !store.Holders.IsCertainlyDead(last.By);
            if (
                !isOthers
                || new[] { idle, clock.GetUtcNow() - last.WrittenAt }.Max() > (MissedIntervals * Every) + s_grace
            )
            {
                return last;
            }

            await source.Feed.ReleaseAsync();
            await Task.Delay(Every, clock, cancellationToken);
            while (await store.Reader.FirstIntactAsync(chain, [last.Number + 1], cancellationToken) is { } newer)
            {
                (last, idle) = (newer, TimeSpan.Zero);
            }
        }
    }

    /// <summary>The first header of a chain at the newest point; null if no point was taken after the gap.</summary>
    private async Task<SegmentHeader?> BeginChainAsync(
        SegmentChain? ended,
        SegmentHeader? last,
        CancellationToken cancellationToken
    )
    {
        var (point, position) = (await store.ListPointsAsync(cancellationToken))
            .Points.Where(entry =>
                entry.OwnState != PointState.Suspect && (source.Log is null || entry.Point.HasUsable(source.Name))
            )
            .Where(entry => ended is null || (entry.Point.Id > ended.Id && !(entry.Point.StartedAt <= last?.ReadUntil)))
            .Select(entry =>
                (entry.Point, source.Log is null ? StreamIndex.Position : source.Log.PositionOf(entry.Point.Manifest))
            )
            .FirstOrDefault();
        if (position is null)
        {
            return null;
        }

        var moment = source.Log is null ? point.StartedAt : point.MomentOf(source.Name) ?? SegmentHeader.UnknownTime;
        return FirstOf(point.Id, moment, position) with
        {
            Replica = moment == point.StartedAt ? null : new ReplicaState { ReadUntil = point.StartedAt },
        };
    }

    private SegmentHeader FirstOf(RecoveryPointId point, DateTimeOffset time, LogPosition position) =>
        new()
        {
            Cluster = store.Reader.Cluster,
            Source = source.Name,
            Chain = point,
            Number = 1,
            From = position,
            To = position,
            Since = time,
            Until = time,
            WrittenAt = time,
            By = store.Holders.Current,
            KeepSeconds = 0,
        };
}

/// <summary>A source whose changes are followed.</summary>
/// <param name="Log">Null for the <see cref="StreamIndex"/>.</param>
public sealed record FollowedSource(string Name, IChangeLog? Log, IChangeFeed Feed, ContinuousOptions Options)
{
    /// <summary>Empty if the cluster has no continuous protection.</summary>
    public static IEnumerable<FollowedSource> Of(
        ClusterOptions cluster,
        IReadOnlyList<ISourceModule> modules,
        SourceContext context
    ) =>
        from source in cluster.Sources
        join module in modules on source.Name equals module.Name
        where cluster.Continuous is not null && module.Changes is not null
        select new FollowedSource(
            source.Name,
            module.Changes!,
            module.Changes!.CreateFeed(source, context),
            cluster.Continuous!
        );
}

/// <summary>What a follower needs of the store and of this process.</summary>
public sealed record SegmentStore(
    SegmentReader Reader,
    SegmentSigner Signer,
    Func<CancellationToken, Task<CatalogListing>> ListPointsAsync,
    ILeaseHolders Holders
);
