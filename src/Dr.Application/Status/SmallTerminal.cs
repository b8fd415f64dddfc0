using Dr.Infrastructure.CommandLine;
using Spectre.Console;

namespace Dr.Application.Status;

/// <summary>What a small terminal shows at once.</summary>
internal static class SmallTerminal
{
    public const int Lines = 24;
    public const int Columns = 100;

    public static bool Fits(Action<IAnsiConsole> write)
    {
        using var text = new StringWriter();
        var console = AnsiConsole.Create(
            new()
            {
                Ansi = AnsiSupport.No,
                ColorSystem = ColorSystemSupport.NoColors,
                Out = new TextOutput(text, IsTerminal: false, Columns),
            }
        );
        console.Profile.Width = Columns;
        write(console);
        var lines = text.ToString().TrimEnd('\n').Split('\n');
        return lines.Sum(line => 1 + ((line.TrimEnd().Length - 1) / Columns)) <= Lines;
    }

    /// <summary>Inserts no line break, because a wrapped command cannot be copied.</summary>
    public static void Unwrapped(this IAnsiConsole console, Action write)
    {
        var width = console.Profile.Width;
        console.Profile.Width = short.MaxValue;
        write();
        console.Profile.Width = width;
    }

    public static void Command(this IAnsiConsole console, Example command) =>
        console.Unwrapped(() =>
        {
            console.MarkupLineInterpolated($"[grey]# {command.Purpose}[/]");
            console.WriteLine(TerminalText.Escape(command.CommandLine));
        });

    /// <summary>As many of the items as fit, and at least one, with the number of the others.</summary>
    public static string Join(IReadOnlyList<string> items, int width)
    {
        var choices = Enumerable
            .Range(1, Math.Min(items.Count, width))
            .Select(count =>
                string.Join(", ", items.Take(count)) + (count < items.Count ? $", and {items.Count - count} more" : "")
            )
            .ToList();
        return choices.FindLast(text => text.Length <= width) ?? choices[0];
    }
}
