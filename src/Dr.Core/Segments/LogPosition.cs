namespace Dr.Segments;

/// <summary>A place between two transactions in the history of a source.</summary>
/// <param name="Log">Identifies the history. Offsets of different logs cannot be compared.</param>
/// <param name="Offset">Grows with every transaction.</param>
/// <param name="Mark">Anything else that the source needs to recognize its history.</param>
public sealed record LogPosition(string Log, long Offset, string? Mark = null);
