using Dr.Catalogs;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Leases;
using Dr.Modules.Sources;
using Dr.Opening;
using Dr.Retention;
using Dr.Stores;

namespace Dr.Application.Configuration;

/// <summary>Gives sources access to any store, with the keys of dr.yaml.</summary>
public static class ConfiguredStorage
{
    public static SourceStorage Of(
        IObjectStore store,
        StoreLayout layout,
        DrConfiguration configuration,
        ProgramEnvironment environment
    )
    {
        var keys = new ConfiguredKeys(configuration, environment.Variable);
        return new SourceStorage(
            store,
            layout,
            () => new Catalog(store, layout, keys.ReadTrusted()),
            () => new PointReader(store, layout, keys.ReadIdentities()),
            purpose =>
            {
                using var key = keys.ReadSigningKey();
                return key.DeriveSecret(purpose);
            }
        )
        {
            Copies = [.. configuration.Copies.Select(copy => copy.Name)],
            IsCopy = configuration.Original is not null,
            Leases = new StoreLeases(store, layout, new LinuxLeaseHolders(), environment.Clock),
            Clock = environment.Clock,
            Trusted = keys.ReadTrusted,
            Sign = content =>
            {
                using var key = keys.ReadSigningKey();
                return key.Sign(content);
            },
        };
    }

    /// <summary>The value for <see cref="Pruner.Shared"/>. It does not depend on which sources the cluster has today.</summary>
    public static IReadOnlyList<ISharedData> SharedData(
        IObjectStore store,
        StoreLayout layout,
        DrConfiguration configuration,
        ProgramEnvironment environment
    )
    {
        var storage = Of(store, layout, configuration, environment) with { ListPrimaryAsync = ListPrimaryAsync };
        return [.. SourceModules.Of(environment).OfType<IApplicationData>().Select(data => data.SharedData(storage))];

        async Task<IReadOnlyList<SharedObject>> ListPrimaryAsync(
            ISharedObjects shared,
            CancellationToken cancellationToken
        )
        {
            if (configuration.Original?.Store is not { } primary)
            {
                return [];
            }

            var reader = ConfiguredStore.OpenReader(primary, environment);
            using var connections = reader as IDisposable;
            try
            {
                return await shared.ListAsync(reader, layout with { Prefix = primary.Prefix }, cancellationToken);
            }
            catch (StoreException)
            {
                // The answer only saves transfers, and a copy must be prunable without the primary.
                return [];
            }
        }
    }
}
