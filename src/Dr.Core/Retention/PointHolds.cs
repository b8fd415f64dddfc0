using Dr.Catalogs;
using Dr.Errors;
using Dr.Json;
using Dr.Leases;
using Dr.Manifests;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Retention;

/// <summary>Holds and releases points. Safe to use while other runs are active.</summary>
public sealed class PointHolds(
    IObjectStore store,
    StoreLayout layout,
    SigningKey signingKey,
    IReadOnlyList<TrustedKey> trusted,
    StoreLeases leases,
    CreatedBy createdBy,
    TimeProvider clock
)
{
    private readonly Catalog _catalog = new(store, layout, trusted);
    private readonly HoldLog _book = new(layout, trusted);

    /// <summary>Keeps the point until it is released. Once this has ended, no prune removes it.</summary>
    /// <exception cref="DrException">There is no such point, or no longer (<see cref="ErrorCode.NoSuchPoint"/>).</exception>
    public async Task<Hold> HoldAsync(
        RecoveryPointId id,
        string because,
        string who,
        CancellationToken cancellationToken
    )
    {
        await _catalog.OpenAsync(id, cancellationToken);
        var hold = await AppendAsync(id, because, who, released: false, default, cancellationToken);
        await AwaitPruneAsync(cancellationToken);
        await _catalog.OpenAsync(id, cancellationToken);
        return (await _book.ReadAsync(store, cancellationToken))[id].Any(stored => stored.At == hold.At)
            ? hold
            : throw new DrException(
                ErrorCode.Failed,
                $"point {id} is not held: it was released by a machine whose clock is ahead of this one",
                "correct the clocks of both machines, and hold it again in a few minutes"
            );
    }

    /// <summary>Ends every hold of the point.</summary>
    /// <returns>Those that were ended.</returns>
    /// <exception cref="DrException">It is not held (<see cref="ErrorCode.Usage"/>).</exception>
    public async Task<IReadOnlyList<Hold>> ReleaseAsync(
        RecoveryPointId id,
        string because,
        string who,
        CancellationToken cancellationToken
    )
    {
        IReadOnlyList<Hold> held = [.. (await _book.ReadAsync(store, cancellationToken))[id]];
        if (held.Count == 0)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"point {id} of cluster {layout.Cluster} is not held",
                $"`dr-service prune {layout.Cluster} --dry-run` shows what keeps each point"
            );
        }

        // why: a hold that was written by a clock ahead of this one must end too
        var after = held.Max(hold => hold.At).AddMilliseconds(1);
        await AppendAsync(id, because, who, released: true, after, cancellationToken);
        return held;
    }

    /// <summary>Gives up the last state of a replaced cluster.</summary>
    /// <param name="id">One of its points.</param>
    /// <exception cref="DrException">The point is not of such a cluster (<see cref="ErrorCode.Usage"/>).</exception>
    public async Task<ClusterLife> ReleaseClusterAsync(
        RecoveryPointId id,
        string because,
        string who,
        CancellationToken cancellationToken
    )
    {
        var listing = await _catalog.ListAsync(cancellationToken);
        var uid = listing.Points.FirstOrDefault(entry => entry.Point.Id == id)?.Point.ClusterUid;
        var life =
            listing.Replaced.FirstOrDefault(life => life.LastPoint == id || life.Uid == uid)
            ?? throw new DrException(
                ErrorCode.Usage,
                $"point {id} is not of a cluster that was replaced",
                "`dr-restore status` lists the replaced clusters with their last points"
            );
        var at = new[] { clock.GetUtcNow(), life.ReplacedAt!.Value }.Max();
        var release = DrJson.ToBytes(new ClusterRelease(layout.Cluster, life.Uid, because, who, at));
        foreach (
            var entry in listing.Points.Where(entry => entry == listing.Points[0] || entry.Point.ClusterUid == life.Uid)
        )
        {
            await SignedDocuments.CommitAsync(
                store,
                layout.Hold(entry.Point.Id, at, ClusterRelease.Word),
                release,
                signingKey,
                cancellationToken
            );
        }
        return life with { ReleasedAt = at };
    }

    private async Task<Hold> AppendAsync(
        RecoveryPointId id,
        string because,
        string who,
        bool released,
        DateTimeOffset notBefore,
        CancellationToken cancellationToken
    )
    {
        var now = clock.GetUtcNow();
        var hold = new Hold
        {
            Id = id,
            Cluster = layout.Cluster,
            Released = released,
            Because = because,
            Who = who,
            At = now > notBefore ? now : notBefore,
            By = createdBy,
        };
        await _book.AppendAsync(store, hold, signingKey, cancellationToken);
        return hold;
    }

    // A prune that read the holds before this one was written may still remove the point; a later prune sees the hold.
    // An unreadable lease may belong to a prune.
    private async Task AwaitPruneAsync(CancellationToken cancellationToken)
    {
        var last = default(LeaseDocument);
        var poll = new Poll(clock, StoreLeases.Term);
        while (await leases.FindHeldAsync(cancellationToken) is { Purpose: Pruner.Purpose or StoreLeases.Unknown } held)
        {
            // A running prune renews its lease. Without this limit, a crashed one whose clock was a year ahead would block for a year.
            (last, poll) = held == last ? (last, poll) : (held, new(clock, StoreLeases.Term));
            if (!await poll.NextAsync(cancellationToken))
            {
                return;
            }
        }
    }
}
