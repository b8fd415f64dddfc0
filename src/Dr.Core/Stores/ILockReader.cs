namespace Dr.Stores;

/// <summary>A store that may lock objects against deletion.</summary>
public interface ILockReader
{
    /// <summary>How long a new object is locked; null if Dr does not lock objects in this store.</summary>
    TimeSpan? LockPeriod { get; }

    /// <returns>When the object's lock ends; null if it has none, or does not exist.</returns>
    Task<DateTimeOffset?> FindLockAsync(ObjectKey key, CancellationToken cancellationToken);
}
