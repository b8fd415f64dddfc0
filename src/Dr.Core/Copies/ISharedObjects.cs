using Dr.Stores;

namespace Dr.Copies;

/// <summary>Objects that a source keeps outside of the points, and that several points share.</summary>
public interface ISharedObjects
{
    /// <returns>Every object after those that it refers to.</returns>
    Task<IReadOnlyList<SharedObject>> ListAsync(
        IObjectReader store,
        StoreLayout layout,
        CancellationToken cancellationToken
    );
}

/// <param name="Digest">What its bytes must have.</param>
public sealed record SharedObject(ObjectKey Key, Digest Digest);
