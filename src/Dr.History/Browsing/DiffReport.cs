namespace Dr.History.Browsing;

/// <summary>The result of <c>diff</c>. Holds no value of a key, row or Secret.</summary>
/// <param name="To">A point's id, or <c>live</c>.</param>
/// <param name="Compared">The parts that both sides hold.</param>
/// <param name="NotCompared">What one side lacks or cannot be opened, and why.</param>
public sealed record DiffReport(
    string From,
    string To,
    IReadOnlyList<string> Compared,
    IReadOnlyList<ItemChange> Changes,
    IReadOnlyList<string> NotCompared
);

/// <param name="RowsBefore">Null unless it was a table.</param>
/// <param name="Patch">A unified diff; only for objects, and only on request.</param>
public sealed record ItemChange(
    string Part,
    string Name,
    ChangeKind Change,
    long? RowsBefore,
    long? RowsAfter,
    string? Patch
);

public enum ChangeKind
{
    Added,
    Removed,
    Changed,
}
