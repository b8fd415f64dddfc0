namespace Dr.History.Browsing;

/// <summary>The result of <c>ls</c>.</summary>
/// <param name="NotOpened">Parts with key material that no configured identity opens.</param>
public sealed record ItemListing(
    RecoveryPointId Point,
    IReadOnlyList<ListedItem> Items,
    IReadOnlyList<string> NotOpened
);

/// <param name="Size">Bytes of an object's files, a key's value, a table's INSERT statements or a file.</param>
/// <param name="Rows">Null unless it is a table.</param>
public sealed record ListedItem(string Part, string Name, long Size, long? Rows);
