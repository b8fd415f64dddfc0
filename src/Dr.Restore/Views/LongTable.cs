using System.Text;
using Dr.Infrastructure.CommandLine;
using Spectre.Console;

namespace Dr.Restore.Views;

/// <summary>Writes a table that may have thousands of rows, in the layout of <see cref="Tables"/>.</summary>
/// <remarks>Spectre takes a second to measure 4,000 rows, so it is used only if a cell must wrap or is not ASCII.</remarks>
internal static class LongTable
{
    private const string Gap = "   ";

    /// <param name="columns">As for <see cref="Tables.Create"/>.</param>
    public static void Write(IAnsiConsole console, IReadOnlyList<string> columns, IReadOnlyList<string[]> rows)
    {
        var titles = columns.Select(title => title.TrimStart('>')).ToArray();
        var widths = titles.Select((_, column) => rows.Append(titles).Max(row => row[column].Length)).ToArray();
        if (widths.Sum(width => width + Gap.Length) > console.Profile.Width || !rows.All(row => row.All(IsPlain)))
        {
            var table = Tables.Create(columns);
            foreach (var row in rows)
            {
                table.Row(row);
            }

            console.Write(table);
            return;
        }

        console.MarkupLine($"[bold]{Markup.Escape(Line(titles))}[/]");
        var text = new StringBuilder();
        foreach (var row in rows)
        {
            text.AppendLine(Line(row));
        }

        console.Profile.Out.Writer.Write(text);

        string Line(string[] cells) => string.Join(Gap, cells.Select(Pad)).TrimEnd();

        string Pad(string cell, int column) =>
            columns[column].StartsWith('>') ? cell.PadLeft(widths[column]) : cell.PadRight(widths[column]);
    }

    // Such text needs no escaping, and its length is its width.
    private static bool IsPlain(string cell) => !cell.AsSpan().ContainsAnyExceptInRange(' ', '~');
}
