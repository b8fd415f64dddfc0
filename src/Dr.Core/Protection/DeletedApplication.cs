namespace Dr.Protection;

/// <summary>A namespace that has no claim any more, while its last state is kept.</summary>
/// <param name="Backup">The last one that has its claims.</param>
/// <param name="Until">It is kept at least until then.</param>
public sealed record DeletedApplication(string Name, ApplicationBackup Backup, DateTimeOffset Until)
{
    /// <summary>The stored changes reach back to its last backup, so a restore can return to the moment before the deletion.</summary>
    public bool HasChanges { get; init; }
}
