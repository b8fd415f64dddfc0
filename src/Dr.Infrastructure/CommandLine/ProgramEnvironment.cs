using Dr.Infrastructure.CommandLine.Progress;
using Dr.Infrastructure.CommandLine.Screens;
using Dr.Randomness;

namespace Dr.Infrastructure.CommandLine;

/// <summary>A program's streams, environment, clock and random source. Tests supply their own.</summary>
public sealed record ProgramEnvironment
{
    private const int WidthOfPipe = 100;

    /// <summary>Results only.</summary>
    public required TextWriter Out { get; init; }

    /// <summary>The same output as <see cref="Out"/>, for results that are not text or are too large for memory.</summary>
    public required Stream RawOut { get; init; }

    /// <summary>Progress, prompts and errors.</summary>
    public required TextWriter Error { get; init; }

    public required TextReader In { get; init; }

    public bool IsOutTerminal { get; init; }

    public bool IsErrorTerminal { get; init; }

    public bool IsInTerminal { get; init; }

    /// <summary>Columns of the terminal.</summary>
    public int Width { get; init; } = 120;

    /// <summary>The base for relative paths on the command line.</summary>
    public required string Directory { get; init; }

    /// <summary>Reads an environment variable; null if it is unset or empty.</summary>
    public required Func<string, string?> Variable { get; init; }

    public required TimeProvider Clock { get; init; }

    public required IRandomSource Random { get; init; }

    /// <summary>Receives one line before each retry of a request to the store.</summary>
    public Action<string>? OnStoreRetry { get; init; }

    /// <summary>Objects that higher layers find by their type and use instead of the built-in ones, such as source modules.</summary>
    public IReadOnlyList<object> Overrides { get; init; } = [];

    public static ProgramEnvironment OfProcess() =>
        new()
        {
            Out = System.Console.Out,
            RawOut = System.Console.OpenStandardOutput(),
            Error = new BrokenPipeTolerantWriter(System.Console.Error),
            In = System.Console.In,
            IsOutTerminal = !System.Console.IsOutputRedirected,
            IsErrorTerminal = !System.Console.IsErrorRedirected,
            IsInTerminal = !System.Console.IsInputRedirected,
            Width = WidthOfTerminal(),
            Directory = System.IO.Directory.GetCurrentDirectory(),
            Variable = name => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null,
            Clock = TimeProvider.System,
            Random = new SystemRandomSource(),
        };

    /// <summary>Where messages are wrapped: at <c>$COLUMNS</c>, at the edge of the terminal, or else at 100 columns.</summary>
    public int TextWidth(bool isTerminal)
    {
        if (int.TryParse(Variable("COLUMNS"), out var columns) && columns > 0)
        {
            return columns;
        }

        return isTerminal ? Width : WidthOfPipe;
    }

    public string PathOf(string path) => Path.GetFullPath(path, Directory);

    /// <summary>Prints a wrapped message on stderr.</summary>
    internal void WriteMessage(string prefix, string text)
    {
        // A terminal may show a line of progress.
        var erase = IsErrorTerminal && Variable("TERM") != "dumb" ? LivePhases.Erase : "";
        var indent = Math.Max(prefix.Length, 2);
        Error.WriteLine(erase + string.Join('\n', TextWrap.Lines(prefix, text, indent, TextWidth(IsErrorTerminal))));
    }

    private static int WidthOfTerminal() =>
        System.Console.IsOutputRedirected && System.Console.IsErrorRedirected
            ? 120
            : Math.Max(System.Console.WindowWidth, 60);
}
