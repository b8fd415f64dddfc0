namespace Dr.Infrastructure.CommandLine;

/// <summary>The commands for one task of the user, under one heading of the program's help.</summary>
public sealed record CommandGroup(string Title, IReadOnlyList<DrCommand> Commands);
