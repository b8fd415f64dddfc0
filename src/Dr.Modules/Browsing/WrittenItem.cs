namespace Dr.Modules.Browsing;

/// <summary>What the user must know about an item before using it.</summary>
/// <param name="IsSecret">It is a Kubernetes Secret or key material, or contains such.</param>
public sealed record WrittenItem(bool IsSecret, string? Warning = null)
{
    /// <summary>Why it may differ from its state at the time of the point.</summary>
    public IReadOnlyList<string> Doubts { get; init; } = [];
}
