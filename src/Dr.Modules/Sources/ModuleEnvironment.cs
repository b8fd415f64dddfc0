using Dr.Infrastructure.CommandLine;

namespace Dr.Modules.Sources;

/// <summary>The environment of a program that has other modules than the built-in ones.</summary>
public sealed record ModuleEnvironment : ProgramEnvironment
{
    /// <summary>Null: the built-in ones.</summary>
    public IReadOnlyList<ISourceModule>? Modules { get; init; }
}
