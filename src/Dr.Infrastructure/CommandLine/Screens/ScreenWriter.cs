using Dr.Findings;
using Spectre.Console;

namespace Dr.Infrastructure.CommandLine.Screens;

/// <summary>The one layout of plans and results: labels on the left, and text that is wrapped beside them.</summary>
public static class ScreenWriter
{
    // A longer label does not indent the other lines.
    private const int MaxLabelWidth = 24;
    private const int MinLabelWidth = 8;
    private const string Gap = "  ";

    public static void Show(this IAnsiConsole console, Screen screen)
    {
        var output = console.Profile.Out;
        var factColumn = ColumnOf(screen.Facts.Select(fact => fact.Name));
        var problemColumn = ColumnOf(screen.Problems.Select(problem => problem.Label));
        List<string>[] blocks =
        [
            screen.Title is null
                ? []
                : [.. TextWrap.Lines("", screen.Title, 0, output.Width).Select(line => console.Paint(line, "1"))],
            [.. screen.Facts.SelectMany(fact => console.FactLines(fact.Name, fact.Value, factColumn))],
            [.. screen.Problems.SelectMany(problem => console.ProblemLines(problem, problemColumn))],
            [
                .. screen
                    .Next.SelectMany(next =>
                        next.Commands.Select(command => $"{Gap}{command}").Prepend($"{next.Purpose}:")
                    )
                    .Select(TerminalText.Escape),
            ],
        ];
        var texts = blocks.Where(block => block.Count > 0).Select(block => $"{string.Join('\n', block)}\n");
        output.Writer.Write(string.Join('\n', texts));
    }

    private static int ColumnOf(IEnumerable<string> labels) =>
        labels.Select(label => label.Length).Where(width => width <= MaxLabelWidth).Append(MinLabelWidth).Max();

    private static List<string> FactLines(this IAnsiConsole console, string name, string value, int column) =>
        console.Labelled(name, "90", value, column, name == Screen.Outcome ? int.MaxValue : console.Profile.Out.Width);

    private static List<string> ProblemLines(this IAnsiConsole console, Problem problem, int column)
    {
        var colour = problem.Severity switch
        {
            Severity.Critical => "31",
            Severity.Warning => "33",
            _ => "34",
        };
        var width = console.Profile.Out.Width;
        var indent = column + Gap.Length;
        return
        [
            .. console.Labelled(problem.Label, colour, problem.Text, column, width),
            .. problem.Hint.Length == 0 ? [] : TextWrap.Hint(new string(' ', indent), problem.Hint, indent, width),
        ];
    }

    private static List<string> Labelled(
        this IAnsiConsole console,
        string label,
        string colour,
        string text,
        int column,
        int width
    )
    {
        var name = TerminalText.Escape(label);
        var indent = column + Gap.Length;
        var lines = TextWrap.Lines($"{name.PadRight(column)}{Gap}", text, indent, width);
        lines[0] = console.Paint(name, colour) + lines[0][name.Length..];
        return lines;
    }

    /// <param name="code">The parameter of the SGR sequence.</param>
    private static string Paint(this IAnsiConsole console, string text, string code) =>
        console.Profile.Capabilities.ColorSystem == ColorSystem.NoColors || text.Length == 0
            ? text
            : $"\e[{code}m{text}\e[0m";
}
