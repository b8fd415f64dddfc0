using Dr.Stores;

namespace Dr.Testing.Stores;

/// <summary>A store that omits one existing object from all listings.</summary>
public sealed class ForgetfulObjectStore(IObjectStore inner, ObjectKey forgotten) : IObjectStore
{
    public string Description => inner.Description;

    public StoreCapabilities Capabilities => inner.Capabilities;

    public Task PutAsync(ObjectKey key, Stream content, CancellationToken cancellationToken) =>
        inner.PutAsync(key, content, cancellationToken);

    public Task DeleteAsync(ObjectKey key, CancellationToken cancellationToken) =>
        inner.DeleteAsync(key, cancellationToken);

    public Task<Stream> OpenAsync(ObjectKey key, long offset, long? count, CancellationToken cancellationToken) =>
        inner.OpenAsync(key, offset, count, cancellationToken);

    public Task<ObjectEntry?> FindAsync(ObjectKey key, CancellationToken cancellationToken) =>
        inner.FindAsync(key, cancellationToken);

    public IAsyncEnumerable<ObjectEntry> ListAsync(string prefix, CancellationToken cancellationToken) =>
        inner.ListAsync(prefix, cancellationToken).Where(entry => entry.Key != forgotten);
}
