using Dr.Catalogs;
using Dr.Leases;
using Dr.Opening;
using Dr.Pipelines.Age;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Modules.Sources;

/// <summary>What a source needs to keep data in a store outside the points. Each function reads its keys when it is called.</summary>
/// <param name="Catalog">The cluster's points in this store.</param>
/// <param name="Opening">Opens those points with the identities of this machine.</param>
/// <param name="DeriveSecret">See <see cref="Signing.SigningKey.DeriveSecret"/>.</param>
public sealed record SourceStorage(
    IObjectStore Store,
    StoreLayout Layout,
    Func<Catalog> Catalog,
    Func<PointReader> Opening,
    Func<string, byte[]> DeriveSecret
)
{
    /// <summary>The names of the configured copies.</summary>
    public IReadOnlyList<string> Copies { get; init; } = [];

    /// <summary>Whether this store is one of them.</summary>
    public bool IsCopy { get; init; }

    public required StoreLeases Leases { get; init; }

    public required TimeProvider Clock { get; init; }

    public required Func<IReadOnlyList<TrustedKey>> Trusted { get; init; }

    /// <summary>Returns the signature of a document.</summary>
    public required Func<byte[], byte[]> Sign { get; init; }

    /// <summary>Those of the points. Set only for a backup.</summary>
    public IReadOnlyList<Recipient> Recipients { get; init; } = [];

    /// <summary>If this store is a copy, lists the objects in the primary. Empty for the primary itself, and if that cannot be read.</summary>
    public Func<ISharedObjects, CancellationToken, Task<IReadOnlyList<SharedObject>>> ListPrimaryAsync { get; init; } =
        (_, _) => Task.FromResult<IReadOnlyList<SharedObject>>([]);
}
