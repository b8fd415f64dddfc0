using Dr.Infrastructure.CommandLine;
using Dr.Stores;

namespace Dr.Application.Configuration;

/// <summary>Opens the configured store without sending a request.</summary>
public static class ConfiguredStore
{
    public static IObjectStore Open(StoreOptions options, ProgramEnvironment environment) =>
        options.Settings.Open(environment, options.Limits);

    /// <summary>A read-only view that cannot be cast back to the writable store.</summary>
    public static IObjectReader OpenReader(StoreOptions options, ProgramEnvironment environment) =>
        new ReaderHalf(Open(options, environment));

    private sealed class ReaderHalf(IObjectReader store) : IObjectReader, ILockReader, IDisposable
    {
        public string Description => store.Description;

        public TimeSpan? LockPeriod => (store as ILockReader)?.LockPeriod;

        public Task<DateTimeOffset?> FindLockAsync(ObjectKey key, CancellationToken cancellationToken) =>
            ((ILockReader)store).FindLockAsync(key, cancellationToken);

        public Task<Stream> OpenAsync(ObjectKey key, long offset, long? count, CancellationToken cancellationToken) =>
            store.OpenAsync(key, offset, count, cancellationToken);

        public Task<ObjectEntry?> FindAsync(ObjectKey key, CancellationToken cancellationToken) =>
            store.FindAsync(key, cancellationToken);

        public IAsyncEnumerable<ObjectEntry> ListAsync(string prefix, CancellationToken cancellationToken) =>
            store.ListAsync(prefix, cancellationToken);

        public IAsyncEnumerable<ObjectEntry> ListAfterAsync(
            string prefix,
            string after,
            CancellationToken cancellationToken
        ) => store.ListAfterAsync(prefix, after, cancellationToken);

        public Task<ObjectPage> ListPageAsync(string prefix, string after, CancellationToken cancellationToken) =>
            store.ListPageAsync(prefix, after, cancellationToken);

        public void Dispose() => (store as IDisposable)?.Dispose();
    }
}
