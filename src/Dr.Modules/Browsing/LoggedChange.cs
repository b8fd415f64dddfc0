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

    /// <summary>It has emptied the item.</summary>
    public bool IsOfAllContent { get; init; }

    /// <summary>The item got or lost its name, and kept its content.</summary>
    public bool IsRenamed { get; init; }

    /// <summary>The name is a prefix, and the change concerns all items below it. The log ends with it.</summary>
    public bool IsOfGroup { get; init; }

    /// <summary>The item in which a deletion may have removed content of this one too; otherwise null.</summary>
    public string? Cascade { get; init; }

    /// <summary>The text of a DDL statement.</summary>
    public string? Statement { get; init; }
}

public enum ChangeType
{
    Created,
    Changed,
    Deleted,
}
