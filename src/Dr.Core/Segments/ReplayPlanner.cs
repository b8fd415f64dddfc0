using System.Collections.Concurrent;
using Dr.Errors;
using Dr.Manifests;
using Dr.Pipelines.Age;

namespace Dr.Segments;

/// <summary>Finds the segments that lead from a point to a moment.</summary>
/// <param name="scratch">Creates an empty temporary stream.</param>
public sealed class ReplayPlanner(
    SegmentReader segments,
    IReadOnlyList<Identity> identities,
    Func<Stream> scratch,
    TimeProvider clock
)
{
    private readonly RecordReader _records = new(segments, identities, scratch);

    /// <summary>Whether only a sample of a long path is verified at once, and the rest when the records are read.</summary>
    public bool DefersVerification { get; init; }

    /// <param name="chains">Those of the source, oldest first.</param>
    /// <param name="start">The source's position in the point.</param>
    /// <returns>Null if no chain leads from the point to the moment.</returns>
    /// <exception cref="IntegrityException">A segment on the way is missing or damaged.</exception>
    public async Task<ChangeReplay?> PlanAsync(
        IReadOnlyList<SegmentChain> chains,
        RecoveryPoint point,
        LogPosition start,
        RestoreMoment moment,
        CancellationToken cancellationToken
    )
    {
        var origin = new ChainStart(point, start);
        if (
            origin.ChainIn(chains) is not { } chain
            || await FirstAsync(chain, origin, cancellationToken) is not { } first
        )
        {
            return null;
        }

        var path =
            (
                DefersVerification
                    ? await SegmentPath.SampleAsync(segments, chain, first, moment, cancellationToken)
                    : null
            ) ?? await SegmentPath.ReadAsync(segments, chain, first, moment, cancellationToken);
        var last = path.Headers[^1];
        var (end, reached) = moment switch
        {
            { Time: { } time } => (await OffsetAtAsync(path.Headers, time, cancellationToken), time),
            { Offset: { } offset } => (offset, await TimeOfAsync(last, offset, cancellationToken) ?? point.CompletedAt),
            _ => (last.To.Offset, last.Until),
        };
        if (!origin.IsSameHistory(last) || (moment != new RestoreMoment() && !last.Reaches(moment)))
        {
            return null;
        }

        reached = origin.AtLeastPoint(reached, last);
        if (reached == SegmentHeader.UnknownTime && end <= start.Offset)
        {
            return null;
        }

        return Replay(path, start.Offset, Math.Max(end, start.Offset), reached) with
        {
            InexactSince = last.Inexact is { } inexact && inexact.Contains(moment.Time) ? inexact.Since : null,
            Gap = last.Gap is { } gap && moment == new RestoreMoment() ? (gap, last.WrittenAt) : null,
            DisconnectedSince =
                moment.Time < last.Until && last.Resumed ? new[] { last.Since, point.StartedAt }.Max() : null,
        };
    }

    private ChangeReplay Replay(SegmentPath path, long start, long end, DateTimeOffset reached)
    {
        var needed = path.Headers.Where(header => header.From.Offset < end || header.To.Offset == end).ToList();
        var late = new ConcurrentDictionary<long, (long From, long To)>();
        _records.RefuseClosed(needed);
        needed.ForEach(Verified);
        return new ChangeReplay(start, end, reached, stop => Read(DateTimeOffset.MinValue, stop))
        {
            ReadRecentAsync = Read,
            PlainSize = (long)(needed.Sum(header => header.PlainSize) * path.Scale),
            UnreadSegments = path.Unread,
            ReadLate = late.Select(segment => segment.Value),
        };

        IAsyncEnumerable<ChangeRecord> Read(DateTimeOffset since, CancellationToken cancellationToken)
        {
            // No record is later than the writing of its segment.
            var first = path.Headers.TakeWhile(header => header.WrittenAt < since).LastOrDefault(path.Headers[0]);
            var records =
                path.Unread == 0
                    ? _records.ReadAsync(needed.Where(header => header.Number >= first.Number), cancellationToken)
                    : _records.ReadChainAsync(first.Number, path.Headers[^1], Verified, cancellationToken);
            return records.Where(record => record.After >= start && record.After < end);
        }

        void Verified(SegmentHeader header)
        {
            if (header.Resumed)
            {
                late[header.Number] = (header.From.Offset, header.To.Offset);
            }
        }
    }

    private async Task<SegmentHeader?> FirstAsync(
        SegmentChain chain,
        ChainStart origin,
        CancellationToken cancellationToken
    )
    {
        var (point, start) = origin;
        var first = await segments.SeekAsync(chain, origin.IsPassedBy, cancellationToken);
        if (first is null)
        {
            // If the newest segment is damaged, it may be the one that is needed.
            await segments.ReadAsync(chain, chain.Numbers[^1], cancellationToken);
            return null;
        }

        var mayBePruned =
            first.Number == chain.Numbers[0]
            && (clock.GetUtcNow() - point.CompletedAt).TotalSeconds > first.KeepSeconds;
        if (first.From.Log == start.Log && first.From.Offset > start.Offset && first.Number > 1 && !mayBePruned)
        {
            await segments.ReadAsync(chain, first.Number - 1, cancellationToken);
        }

        return origin.IsCoveredFrom(first) ? first : null;
    }

    private async Task<long> OffsetAtAsync(
        IReadOnlyList<SegmentHeader> path,
        DateTimeOffset time,
        CancellationToken cancellationToken
    )
    {
        var later = await _records
            .ReadAsync(path.Where(header => header.LastChange > time).Take(1), cancellationToken)
            .FirstOrDefaultAsync(record => record.IsChange && record.Time > time, cancellationToken);
        return later?.After ?? path[^1].To.Offset;
    }

    private async Task<DateTimeOffset?> TimeOfAsync(
        SegmentHeader header,
        long offset,
        CancellationToken cancellationToken
    ) =>
        (
            await _records
                .ReadAsync([header], cancellationToken)
                .LastOrDefaultAsync(record => record.IsChange && record.After < offset, cancellationToken)
        )?.Time;
}
