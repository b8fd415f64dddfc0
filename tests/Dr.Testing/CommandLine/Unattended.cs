using Dr.Infrastructure.CommandLine;
using Dr.Randomness;

namespace Dr.Testing.CommandLine;

/// <summary>What code finds around it where nobody sits before a terminal and no variable is set.</summary>
public static class Unattended
{
    /// <param name="folder">Where relative paths begin.</param>
    public static Surroundings At(string folder, TimeProvider clock) =>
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
