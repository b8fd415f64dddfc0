using Dr.Infrastructure.CommandLine;
using Dr.Randomness;

namespace Dr.Testing.CommandLine;

/// <summary>A program environment without a terminal or environment variables.</summary>
public static class Unattended
{
    /// <param name="folder">The base for relative paths.</param>
    public static ProgramEnvironment At(string folder, TimeProvider clock) =>
        new()
        {
            Out = TextWriter.Null,
            RawOut = Stream.Null,
            Error = TextWriter.Null,
            In = TextReader.Null,
            Directory = folder,
            Variable = _ => null,
            Clock = clock,
            Random = new SystemRandomSource(),
        };
}
