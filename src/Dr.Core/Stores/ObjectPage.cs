namespace Dr.Stores;

/// <summary>A part of a listing.</summary>
/// <param name="Entries">In ordinal order of keys. Only the last page can be empty.</param>
public sealed record ObjectPage(IReadOnlyList<ObjectEntry> Entries, bool IsLast);
