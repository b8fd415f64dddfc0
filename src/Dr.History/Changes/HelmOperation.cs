namespace Dr.History.Changes;

/// <summary>One command of Helm.</summary>
/// <param name="Release">As <c>NAMESPACE/NAME</c>.</param>
/// <param name="From">The newest revision before it; null for an install.</param>
/// <param name="To">The revision that it has created; null for an uninstall.</param>
public sealed record HelmOperation(HelmCommand Command, string Release, int? From, int? To)
{
    /// <summary>The status in which it has left the new revision; null if that is encrypted.</summary>
    public string? Status { get; init; }
}

public enum HelmCommand
{
    Install,
    Upgrade,
    Rollback,

    /// <summary>Both write the same keys, and the values are encrypted.</summary>
    UpgradeOrRollback,
    Uninstall,
}
