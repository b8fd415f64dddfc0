using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Leases;
using Dr.Protection;
using Dr.Stores;

namespace Dr.Application.Status;

/// <summary>Keeps the status from advising a backup while the first one is running.</summary>
public static class FirstBackup
{
    public static async Task<ClusterProtection> AddToAsync(
        ClusterProtection seen,
        IObjectReader store,
        StoreLayout layout,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        if (seen.Newest is not null)
        {
            return seen;
        }

        // A backup from the command line copies the volumes first, under a lease of its own.
        var lease = await FindAsync(layout) ?? await FindAsync(layout with { Scope = "backup" });
        return lease is not null
            ? seen.WithHintIfEmpty(
                $"wait: the {lease.Purpose} has been running on {lease.Holder.Host} since {HumanText.Time(lease.AcquiredAt)}"
            )
            : seen;

        async Task<LeaseDocument?> FindAsync(StoreLayout scope)
        {
            var leases = new LeaseReader(store, scope, new LinuxLeaseHolders(), clock);
            return leases.Holding((await leases.ReadAsync(cancellationToken)).Newest);
        }
    }
}
