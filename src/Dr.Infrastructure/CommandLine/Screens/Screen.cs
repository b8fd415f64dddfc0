namespace Dr.Infrastructure.CommandLine.Screens;

/// <summary>A plan or a result, in the order in which it is read. It ends with what to do.</summary>
public sealed record Screen
{
    /// <summary>The name of the fact that scripts read as one line.</summary>
    public const string Outcome = "outcome";

    public string? Title { get; init; }

    public IReadOnlyList<(string Name, string Value)> Facts { get; init; } = [];

    public IReadOnlyList<Problem> Problems { get; init; } = [];

    public IReadOnlyList<NextCommands> Next { get; init; } = [];
}
