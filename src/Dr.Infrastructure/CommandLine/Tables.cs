using Dr.Findings;
using Dr.Infrastructure.CommandLine.Screens;
using Spectre.Console;

namespace Dr.Infrastructure.CommandLine;

/// <summary>Output layouts that both programs share.</summary>
public static class Tables
{
    // A longer name, such as a path, does not indent the other values.
    private const int MaxAlignedName = 36;

    /// <summary>A table with a header. Columns whose title begins with <c>&gt;</c> are right-aligned.</summary>
    public static Table Create(params IReadOnlyList<string> columns)
    {
        var table = new Table { Border = TableBorder.None, ShowRowSeparators = false };
        foreach (var title in columns)
        {
            var column = new TableColumn($"[bold]{Markup.Escape(title.TrimStart('>'))}[/]")
            {
                Padding = new Padding(0, 0, 3, 0),
                // A wrapped id cannot be copied.
                NoWrap = title == "POINT",
            };
            table.AddColumn(title.StartsWith('>') ? column.RightAligned() : column);
        }

        return table;
    }

    /// <summary>Adds a row of plain text, which is not parsed as markup.</summary>
    public static void Row(this Table table, params IReadOnlyList<string> cells) =>
        table.AddRow([.. cells.Select(cell => new Text(TerminalText.Escape(cell)))]);

    /// <summary>Writes one name and value per line.</summary>
    public static void Facts(this IAnsiConsole console, params IReadOnlyList<(string Name, string Value)> facts)
    {
        var width = facts.Max(fact => fact.Name.Length <= MaxAlignedName ? fact.Name.Length : 0);
        foreach (var (name, value) in facts)
        {
            console.MarkupLine($"[grey]{Markup.Escape(name.PadRight(width))}[/]  {Markup.Escape(value)}");
        }
    }

    public static void Heading(this IAnsiConsole console, string text)
    {
        console.WriteLine();
        console.MarkupLine($"[bold]{Markup.Escape(text)}[/]");
    }

    /// <summary>Writes the findings, if any, with their hints, most severe first.</summary>
    public static void Findings(this IAnsiConsole console, IReadOnlyList<Finding> findings)
    {
        if (findings.Count == 0)
        {
            return;
        }

        console.Heading("Findings");
        var problems = new ProblemList(isComplete: true).Of(findings).OrderByDescending(problem => problem.Severity);
        console.Show(new Screen { Problems = [.. problems] });
    }
}
