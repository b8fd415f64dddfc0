using Dr.Stores;

namespace Dr.Testing.Stores;

/// <summary>Counts the requests that a bucket would charge for. A listing takes one for each thousand objects.</summary>
public sealed class CountingObjectStore(IObjectStore inner) : IObjectStore, IBatchDeletion
{
    private const int PageSize = 1000;

    private int _requests;

    public string Description => inner.Description;

    public StoreCapabilities Capabilities => inner.Capabilities;

    /// <summary>The requests since the last call.</summary>
    public int TakeCount() => Interlocked.Exchange(ref _requests, 0);

    public Task PutAsync(ObjectKey key, Stream content, CancellationToken cancellationToken) =>
        Counted().PutAsync(key, content, cancellationToken);

    public Task DeleteAsync(ObjectKey key, CancellationToken cancellationToken) =>
        Counted().DeleteAsync(key, cancellationToken);

    public async Task<bool> TryDeleteAsync(IReadOnlyList<ObjectKey> keys, CancellationToken cancellationToken)
    {
        var store = Counted();
        await Task.WhenAll(keys.Select(key => store.DeleteAsync(key, cancellationToken)));
        return true;
    }

    public Task<Stream> OpenAsync(ObjectKey key, long offset, long? count, CancellationToken cancellationToken) =>
        Counted().OpenAsync(key, offset, count, cancellationToken);

    public Task<ObjectEntry?> FindAsync(ObjectKey key, CancellationToken cancellationToken) =>
        Counted().FindAsync(key, cancellationToken);

    public IAsyncEnumerable<ObjectEntry> ListAsync(string prefix, CancellationToken cancellationToken) =>
        ListAfterAsync(prefix, "", cancellationToken);

    public IAsyncEnumerable<ObjectEntry> ListAfterAsync(
        string prefix,
        string after,
        CancellationToken cancellationToken
    ) =>
        Counted()
            .ListAfterAsync(prefix, after, cancellationToken)
            .Select(
                (entry, index) =>
                {
                    Interlocked.Add(ref _requests, index > 0 && index % PageSize == 0 ? 1 : 0);
                    return entry;
                }
            );

    public async Task<ObjectPage> ListPageAsync(string prefix, string after, CancellationToken cancellationToken)
    {
        var entries = await Counted().ListAfterAsync(prefix, after, cancellationToken).ToListAsync(cancellationToken);
        return new([.. entries.Take(PageSize)], IsLast: entries.Count <= PageSize);
    }

    private IObjectStore Counted()
    {
        Interlocked.Increment(ref _requests);
        return inner;
    }
}
