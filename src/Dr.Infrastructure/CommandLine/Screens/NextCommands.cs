namespace Dr.Infrastructure.CommandLine.Screens;

/// <summary>Commands to copy. Each is printed on a line of its own, whatever its length.</summary>
/// <param name="Purpose">For example <c>To undo this</c>.</param>
public sealed record NextCommands(string Purpose, params IReadOnlyList<string> Commands);
