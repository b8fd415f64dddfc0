namespace Dr.Stores;

/// <summary>A store whose locks can be extended.</summary>
public interface ILockingStore : ILockReader
{
    /// <summary>Never shortens a lock. Call it only if there is a <see cref="ILockReader.LockPeriod"/>.</summary>
    Task ExtendLockAsync(ObjectKey key, DateTimeOffset until, CancellationToken cancellationToken);
}
