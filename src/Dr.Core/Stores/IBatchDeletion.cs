namespace Dr.Stores;

/// <summary>A store that can delete many objects with one request.</summary>
public interface IBatchDeletion
{
    /// <summary>Amazon S3's limit.</summary>
    const int MaxKeys = 1000;

    /// <returns>False if some may be left. Deleting them one by one then removes them, or shows why that fails.</returns>
    Task<bool> TryDeleteAsync(IReadOnlyList<ObjectKey> keys, CancellationToken cancellationToken);
}
