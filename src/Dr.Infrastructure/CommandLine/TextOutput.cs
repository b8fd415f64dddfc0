using System.Text;
using Spectre.Console;

namespace Dr.Infrastructure.CommandLine;

/// <summary>Where a console writes.</summary>
/// <param name="Width">See <see cref="ProgramEnvironment.TextWidth"/>.</param>
public sealed record TextOutput(TextWriter Writer, bool IsTerminal, int Width) : IAnsiConsoleOutput
{
    public int Height => 24;

    public void SetEncoding(Encoding encoding) { }
}
