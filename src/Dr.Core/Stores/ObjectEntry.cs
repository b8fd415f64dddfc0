namespace Dr.Stores;

/// <summary>One object as a listing shows it.</summary>
/// <param name="Size">Stored bytes.</param>
/// <param name="ModifiedAt">When the store says it was created; stores' clocks differ from ours.</param>
public sealed record ObjectEntry(ObjectKey Key, long Size, DateTimeOffset ModifiedAt)
{
    /// <summary>A listing shows it in an archive class. It can be read only while a retrieved copy exists.</summary>
    public bool IsInArchiveClass { get; init; }
}
