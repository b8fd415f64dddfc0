namespace Dr.Sources.Volumes.Format;

/// <summary>Something in a database that a restore cannot set back, or with which a clone could reach other systems.</summary>
public enum DatabaseTrait
{
    /// <summary>It receives changes from a publisher.</summary>
    Subscriptions,

    /// <summary>Other systems receive its changes.</summary>
    LogicalSlots,

    /// <summary>Tables or extensions that work on other servers.</summary>
    RemoteAccess,

    UnloggedTables,

    MemoryTables,
}
