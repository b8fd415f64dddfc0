namespace Dr.Stores;

/// <summary>A store that may keep the earlier versions of objects.</summary>
public interface IVersionedStore
{
    /// <returns>Null if there are none.</returns>
    Task<HiddenPoints?> FindHiddenAsync(
        StoreLayout layout,
        Func<RecoveryPointId, bool> isWanted,
        CancellationToken cancellationToken
    );
}

/// <summary>Points whose objects a store still has, behind delete markers or newer versions.</summary>
/// <param name="Ids">Newest first.</param>
/// <param name="IntactAt">The last time at which the newest of them was unchanged.</param>
public sealed record HiddenPoints(IReadOnlyList<RecoveryPointId> Ids, DateTimeOffset IntactAt);
