using System.Runtime.CompilerServices;
using Dr.Catalogs;
using Dr.Findings;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Segments;
using Dr.Stores;

namespace Dr.Retention;

/// <summary>Decides which segments are still needed and which points they need, and removes the other segments.</summary>
/// <param name="positionOf">The position of a source in a point; null if the point has none.</param>
public sealed class SegmentRetention(
    StoreLayout layout,
    SegmentReader segments,
    Func<string, Manifest, LogPosition?> positionOf
)
{
    /// <summary>
    /// A chain is kept from the newest usable point that is at least <c>keep</c> old, or else from its oldest point. A chain that ended before
    /// then goes entirely. Applications and replaced clusters may need more. A chain that cannot be read is left alone.
    /// </summary>
    /// <param name="replaced">The clusters whose last state is kept.</param>
    public async Task<IReadOnlyList<ChainDecision>> PlanAsync(
        CatalogListing listing,
        ApplicationNeeds needs,
        IReadOnlyList<ClusterLife> replaced,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var decisions = new List<ChainDecision>();
        foreach (var chain in await segments.OutlineAsync(null, cancellationToken))
        {
            if (await segments.FirstIntactAsync(chain, chain.Numbers.Reverse(), cancellationToken) is not { } last)
            {
                continue;
            }
            var first = (await segments.FirstIntactAsync(chain, chain.Numbers, cancellationToken))!;
            var bases = BasesOf(chain, first, last, listing);
            var oldest = now - TimeSpan.FromSeconds(last.KeepSeconds);
            var isExpired = last.WrittenAt < oldest;
            ChainBase?[] wanted =
            [
                isExpired ? null : bases.Find(start => start.Point.CompletedAt <= oldest) ?? bases.LastOrDefault(),
                bases.FindLast(start => needs.Changes.Contains((chain.Source, start.Point.Id))),
                bases.Take(1).FirstOrDefault(start => replaced.Any(life => life.LastPoint == start.Point.Id)),
            ];
            decisions.Add(
                wanted.OfType<ChainBase>().MinBy(start => start.Point.Id) is { } earliest
                    ? await KeepFromAsync(chain, earliest, last, cancellationToken)
                    : new ChainDecision(chain, null, isExpired ? long.MaxValue : 0)
            );
        }
        return decisions;
    }

    /// <summary>Removes the oldest first, so that an interrupted prune leaves a whole chain. Locked segments stay.</summary>
    /// <returns>How many were removed, and a finding for each chain whose segments the store refused to delete.</returns>
    public async Task<(long Removed, IReadOnlyList<Finding> Findings)> RemoveAsync(
        IObjectStore store,
        IReadOnlyList<ChainDecision> decisions,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var removed = 0L;
        var findings = new List<Finding>();
        foreach (var (chain, _, firstKept) in decisions)
        {
            try
            {
                var expired = await segments.Listing.ListRangeAsync(chain, 1, firstKept - 1, cancellationToken);
                var keys = (expired?.Numbers ?? [])
                    .Select(number => layout.Segment(chain.Source, chain.Id, number))
                    .ToList();
                await foreach (var count in DeleteAsync(store, keys, now, cancellationToken))
                {
                    removed += count;
                }
            }
            catch (StoreException exception)
            {
                findings.Add(
                    new Finding(
                        Severity.Warning,
                        Codes.Continuous.NotPruned,
                        chain.Source,
                        $"expired segments were not removed: {exception.Message}",
                        exception.Hint
                    )
                );
            }
        }

        return (removed, findings);
    }

    /// <summary>Deletes the keys in order, up to the first one that is locked.</summary>
    /// <returns>How many each request deleted.</returns>
    private static async IAsyncEnumerable<int> DeleteAsync(
        IObjectStore store,
        List<ObjectKey> keys,
        DateTimeOffset now,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        // Locks expire in the order of the segments, so one query is usually enough.
        var hasLocked = keys.Count > 0 && await IsLockedAsync(keys[^1]);
        foreach (var batch in keys.Chunk(IBatchDeletion.MaxKeys))
        {
            if (!hasLocked && store is IBatchDeletion batches && await batches.TryDeleteAsync(batch, cancellationToken))
            {
                yield return batch.Length;
                continue;
            }

            foreach (var key in batch)
            {
                if (hasLocked && await IsLockedAsync(key))
                {
                    yield break;
                }

                await store.DeleteAsync(key, cancellationToken);
                yield return 1;
            }
        }

        async Task<bool> IsLockedAsync(ObjectKey key) =>
            store is IGuardedObjects guarded
            && (await guarded.FindGuardAsync(key, cancellationToken)).LockedUntil > now;
    }

    /// <returns>The usable points that the chain continues, newest first.</returns>
    private List<ChainBase> BasesOf(
        SegmentChain chain,
        SegmentHeader first,
        SegmentHeader last,
        CatalogListing listing
    ) =>
        [
            .. from entry in listing.Points
            where entry.ControlPlane != PointState.Suspect && entry.Point.Id >= chain.Id
            where entry.Point.Id == chain.Id || entry.Point.StartedAt <= last.Until
            let position = chain.Source == StreamIndex.Source
                ? StreamIndex.Position
                : positionOf(chain.Source, entry.Point.Manifest)
            where position?.Log == first.From.Log && position.Offset >= first.From.Offset
            select new ChainBase(entry.Point, position.Offset),
        ];

    private async Task<ChainDecision> KeepFromAsync(
        SegmentChain chain,
        ChainBase start,
        SegmentHeader last,
        CancellationToken cancellationToken
    )
    {
        var needed = await segments.SeekAsync(
            chain,
            header => header.To.Offset > start.Offset || header.Until >= start.Point.StartedAt,
            cancellationToken
        );
        return new ChainDecision(chain, start.Point.Id, (needed ?? last).Number);
    }

    private sealed record ChainBase(RecoveryPoint Point, long Offset);
}

/// <param name="Base">The point that the kept segments need; null if there is none.</param>
/// <param name="FirstKept">Segments with lower numbers are removed.</param>
public sealed record ChainDecision(SegmentChain Chain, RecoveryPointId? Base, long FirstKept);
