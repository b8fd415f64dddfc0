namespace Dr.Infrastructure.Redaction;

/// <summary>A part of a text that looks like a secret.</summary>
public readonly record struct TextLeak(LeakKind Kind, int Start, int Length);
