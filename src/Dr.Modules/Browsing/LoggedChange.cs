namespace Dr.Modules.Browsing;

/// <summary>What one transaction did to one item. It holds none of the item's data.</summary>
/// <param name="Name">As <see cref="PointItem.Name"/>.</param>
/// <param name="After">The offset that the transaction follows.</param>
public sealed record LoggedChange(string Name, ChangeType Type, DateTimeOffset Time, long After)
{
    /// <summary>The change concerns the content of the item, and not its existence.</summary>
    public bool IsOfContent { get; init; }

    /// <summary>Null unless rows were changed and could be counted.</summary>
    public long? Rows { get; init; }

    /// <summary>A restore had prepared replacements for items, and had not yet put them all in place.</summary>
    public bool IsDuringRestore { get; init; }

    /// <summary>The text of a DDL statement.</summary>
    public string? Statement { get; init; }
}

public enum ChangeType
{
    Created,
    Changed,
    Deleted,
}
