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
        if (
            chains.LastOrDefault(chain => chain.Id <= point.Id) is not { } chain
            || await FirstAsync(chain, point, start, cancellationToken) is not { } first
        )
        {
            return null;
        }

        var path = await ReadPathAsync(chain, first, moment, cancellationToken);
        var last = path[^1];
        var (end, reached) = moment switch
        {
            { Time: { } time } => (await OffsetAtAsync(path, time, cancellationToken), time),
            { Offset: { } offset } => (offset, await TimeOfAsync(last, offset, cancellationToken) ?? point.CompletedAt),
            _ => (last.To.Offset, last.Until),
        };
        // A cluster that was restored reuses offsets, so the chain must have been followed after the point was taken.
        var isSameHistory = chain.Id == point.Id || last.Until >= point.StartedAt || last.LastChange >= point.StartedAt;
        if (!isSameHistory || (moment != new RestoreMoment() && !Reaches(last, moment)))
        {
            return null;
        }

        end = Math.Max(end, start.Offset);
        var needed = path.Where(header => header.From.Offset < end || header.To.Offset == end).ToList();
        return new ChangeReplay(
            start.Offset,
            end,
            reached > point.CompletedAt ? reached : point.CompletedAt,
            stop =>
                segments
                    .ReadRecordsAsync(needed, identities, scratch, stop)
                    .Where(record => record.After >= start.Offset && record.After < end)
        )
        {
            PlainSize = needed.Sum(header => header.PlainSize),
            ReadLate =
            [
                .. needed.Where(header => header.Resumed).Select(header => (header.From.Offset, header.To.Offset)),
            ],
            DisconnectedSince =
                moment.Time < last.Until && last.Resumed ? new[] { last.Since, point.StartedAt }.Max() : null,
        };
    }

    private static bool Reaches(SegmentHeader header, RestoreMoment moment) =>
        header.Until >= moment.Time || header.To.Offset >= moment.Offset;

    private async Task<SegmentHeader?> FirstAsync(
        SegmentChain chain,
        RecoveryPoint point,
        LogPosition start,
        CancellationToken cancellationToken
    )
    {
        var first = await segments.SeekAsync(
            chain,
            header => header.To.Offset > start.Offset || header.Until >= point.CompletedAt,
            cancellationToken
        );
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

        return first.From.Log == start.Log && first.From.Offset <= start.Offset ? first : null;
    }

    private async Task<List<SegmentHeader>> ReadPathAsync(
        SegmentChain chain,
        SegmentHeader first,
        RestoreMoment moment,
        CancellationToken cancellationToken
    )
    {
        var path = new List<SegmentHeader>();
        try
        {
            await foreach (var header in segments.ReadOnAsync(chain, first, cancellationToken))
            {
                path.Add(header);
                if (Reaches(header, moment))
                {
                    break;
                }
            }

            return path;
        }
        catch (IntegrityException exception)
        {
            throw new IntegrityException(
                exception.Message,
                $"restore a moment up to {RestoreMoment.Text(path[^1].Until)}, or one after the next recovery point",
                exception
            );
        }
    }

    private async Task<long> OffsetAtAsync(
        List<SegmentHeader> path,
        DateTimeOffset time,
        CancellationToken cancellationToken
    )
    {
        var later = await segments
            .ReadRecordsAsync(
                path.Where(header => header.LastChange > time).Take(1),
                identities,
                scratch,
                cancellationToken
            )
            .FirstOrDefaultAsync(record => record.IsChange && record.Time > time, cancellationToken);
        return later?.After ?? path[^1].To.Offset;
    }

    private async Task<DateTimeOffset?> TimeOfAsync(
        SegmentHeader header,
        long offset,
        CancellationToken cancellationToken
    ) =>
        (
            await segments
                .ReadRecordsAsync([header], identities, scratch, cancellationToken)
                .LastOrDefaultAsync(record => record.IsChange && record.After < offset, cancellationToken)
        )?.Time;
}
