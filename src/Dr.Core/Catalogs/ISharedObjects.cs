using Dr.Findings;
using Dr.Manifests;
using Dr.Stores;

namespace Dr.Catalogs;

/// <summary>Objects that a source keeps outside of the points, and that several points share.</summary>
public interface ISharedObjects
{
    string Source { get; }

    /// <returns>Every object after those that it refers to.</returns>
    Task<IReadOnlyList<SharedObject>> ListAsync(
        IObjectReader store,
        StoreLayout layout,
        CancellationToken cancellationToken
    );

    /// <summary>The objects that any point may need. Excludes those that a prune has given up, and those of <see cref="KeysOf"/>.</summary>
    Task<IReadOnlyList<ObjectKey>> ListInUseAsync(
        IObjectReader store,
        StoreLayout layout,
        CancellationToken cancellationToken
    );

    /// <summary>The objects that this point names.</summary>
    IEnumerable<ObjectKey> KeysOf(StoreLayout layout, Manifest manifest);

    /// <summary>By <see cref="SharedObject.Group"/>: the applications of this point that have data in it.</summary>
    ILookup<string, string> ApplicationsOf(Manifest manifest);

    /// <summary>The objects that a store must have before it gets this one, as far as that is known without a key.</summary>
    Task<IReadOnlyList<ObjectKey>> ReferencesAsync(
        IObjectReader store,
        StoreLayout layout,
        ObjectKey key,
        CancellationToken cancellationToken
    );

    /// <summary>Finds the points that need an object which the store lacks. Needs no key, and reads no data.</summary>
    Task<SharedStatus> FindMissingAsync(
        IObjectReader store,
        StoreLayout layout,
        IReadOnlyList<RecoveryPoint> points,
        CancellationToken cancellationToken
    );
}

/// <param name="Digest">What its bytes must have.</param>
/// <param name="Group">It refers only to objects of the same group.</param>
public sealed record SharedObject(ObjectKey Key, Digest Digest, string Group = "");

/// <param name="Size">Stored bytes of all shared objects; 0 if none of the points needs any.</param>
/// <param name="Missing">By point: what it lacks, with a finding for each application.</param>
public sealed record SharedStatus(long Size, ILookup<RecoveryPointId, Finding> Missing)
{
    public static SharedStatus None { get; } = new(0, Array.Empty<Finding>().ToLookup(_ => default(RecoveryPointId)));

    /// <inheritdoc cref="CatalogListing.WithUnattributedLoss"/>
    public IReadOnlyCollection<string> WithUnattributedLoss { get; init; } = [];

    /// <summary>A shared object that must be retrieved from an archive before it can be read; null if there is none.</summary>
    public ObjectKey? Archived { get; init; }
}
