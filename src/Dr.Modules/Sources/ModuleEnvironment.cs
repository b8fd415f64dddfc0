using Dr.Infrastructure.CommandLine;

namespace Dr.Modules.Sources;

/// <summary>The environment of a program that has other modules than the built-in ones.</summary>
public sealed record ModuleEnvironment : Surroundings
{
    /// <summary>Null: the built-in ones.</summary>
    public IReadOnlyList<ISourceModule>? Modules { get; init; }
}
