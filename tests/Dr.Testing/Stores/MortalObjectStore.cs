using Dr.Stores;

namespace Dr.Testing.Stores;

/// <summary>Simulates a process that is killed after the given number of deletes: no later operation reaches the store.</summary>
public sealed class MortalObjectStore(IObjectStore inner, int deletes) : IObjectStore
{
    private int _left = deletes;

    public bool IsDead { get; private set; }

    public string Description => inner.Description;

    public StoreCapabilities Capabilities => inner.Capabilities;

    public Task PutAsync(ObjectKey key, Stream content, CancellationToken cancellationToken) =>
        Living().PutAsync(key, content, cancellationToken);

    public Task DeleteAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        IsDead |= _left-- == 0;
        return Living().DeleteAsync(key, cancellationToken);
    }

    public Task<Stream> OpenAsync(ObjectKey key, long offset, long? count, CancellationToken cancellationToken) =>
        Living().OpenAsync(key, offset, count, cancellationToken);

    public Task<ObjectEntry?> FindAsync(ObjectKey key, CancellationToken cancellationToken) =>
        Living().FindAsync(key, cancellationToken);

    public IAsyncEnumerable<ObjectEntry> ListAsync(string prefix, CancellationToken cancellationToken) =>
        Living().ListAsync(prefix, cancellationToken);

    private IObjectStore Living() =>
        IsDead
            ? throw new StoreException(StoreErrorKind.Unavailable, "the process was killed", "this is a test")
            : inner;
}
