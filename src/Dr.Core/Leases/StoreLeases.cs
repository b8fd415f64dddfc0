using Dr.Errors;
using Dr.Stores;

namespace Dr.Leases;

/// <summary>Grants the lease of a cluster to one run at a time. The lease is kept in the cluster's store.</summary>
public sealed class StoreLeases(IObjectStore store, StoreLayout layout, ILeaseHolders holders, TimeProvider clock)
{
    /// <summary>See <see cref="ForSharedData"/>.</summary>
    public const string SharedScope = "shared";

    /// <summary>How long a lease lasts without renewal.</summary>
    internal static readonly TimeSpan Term = TimeSpan.FromMinutes(5);

    /// <summary>The purpose of a lease that cannot be read from the store.</summary>
    internal const string Unknown = "unknown work";

    private readonly LeaseLog _log = new(store, layout, holders, clock);

    /// <param name="purpose">Shown to other runs.</param>
    /// <param name="cancellationToken">Cancels the run and stops the renewal of the lease.</param>
    /// <exception cref="LeaseHeldException">Another run holds it and is not certainly dead.</exception>
    public async Task<Lease> AcquireAsync(string purpose, CancellationToken cancellationToken)
    {
        var (number, newest) = await _log.Reader.ReadAsync(cancellationToken);
        if (_log.Reader.Holding(newest) is { } held && !await IsAbandonedAsync(held, number, cancellationToken))
        {
            throw _log.Held(held);
        }

        var now = clock.GetUtcNow();
        var taken = new LeaseDocument(holders.Current, purpose, now, now + Term, Released: false);
        if (!await _log.TryCreateAsync(number + 1, taken, cancellationToken))
        {
            var (last, winner) = await _log.Reader.ReadAsync(cancellationToken);
            throw winner is null ? Blocked(last) : _log.Held(winner);
        }

        return new Lease(_log, taken, number + 1, clock, cancellationToken);
    }

    /// <summary>The lease of a part of the data, see <see cref="StoreLayout.Scope"/>.</summary>
    public StoreLeases For(string scope) => new(store, layout with { Scope = scope }, holders, clock);

    /// <summary>Keeps a prune of the data that points share apart from another one, and from a copy into this store.</summary>
    public StoreLeases ForSharedData() => For(SharedScope);

    /// <summary>Fails as <see cref="AcquireAsync"/> would if another run holds the lease. Writes nothing.</summary>
    public async Task RequireFreeAsync(CancellationToken cancellationToken)
    {
        var (number, newest) = await _log.Reader.ReadAsync(cancellationToken);
        if (_log.Reader.Holding(newest) is { } held && !await IsAbandonedAsync(held, number, cancellationToken))
        {
            throw _log.Held(held);
        }
    }

    /// <summary>The lease that appears to be held now; null if it is free. Writes nothing.</summary>
    public async Task<LeaseDocument?> FindHeldAsync(CancellationToken cancellationToken) =>
        _log.Reader.Holding((await _log.Reader.ReadAsync(cancellationToken)).Newest);

    // A clock that was a year ahead would hold its lease for a year. No valid lease expires that late, and a running holder renews it.
    private async Task<bool> IsAbandonedAsync(LeaseDocument held, long number, CancellationToken cancellationToken)
    {
        if (held.ExpiresAt <= clock.GetUtcNow() + (2 * Term))
        {
            return false;
        }

        await Task.Delay(Term, clock, cancellationToken);
        return (await _log.Reader.ReadAsync(cancellationToken)).Number == number;
    }

    private LeaseHeldException Blocked(long number) =>
        new(
            $"cannot take the lease of cluster {layout.Cluster}: {layout.Lease(number)} is in the way and is not a valid lease",
            "delete it, and find out who wrote it"
        );
}
