using System.Text;
using System.Text.RegularExpressions;

namespace Dr.Infrastructure.CommandLine.Screens;

/// <summary>Breaks text between words, and never inside a command. Pure.</summary>
internal static partial class TextWrap
{
    private const string CommandIndent = "  ";

    /// <param name="prefix">Of the first line.</param>
    /// <param name="indent">Of the other lines. A command that does not fit behind it is indented less.</param>
    public static List<string> Lines(string prefix, string text, int indent, int width)
    {
        var lines = new List<string>();
        var margin = new string(' ', indent);
        foreach (var paragraph in TerminalText.Escape(text).Split('\n'))
        {
            var isIndented = paragraph.StartsWith(' ');
            var line = new StringBuilder(lines.Count == 0 ? prefix : new string(' ', isIndented ? 0 : prefix.Length));
            var isEmpty = true;
            foreach (Match word in Word().Matches(paragraph))
            {
                if (!isEmpty && line.Length + word.Length > width)
                {
                    lines.Add($"{line}");
                    var start = word.Value.TrimStart();
                    line.Clear().Append(indent + start.Length > width ? CommandIndent : margin).Append(start);
                }
                else
                {
                    line.Append(word.Value);
                }

                isEmpty = false;
            }

            lines.Add($"{line}".TrimEnd());
        }

        return lines;
    }

    /// <summary>The lines after the first are to be copied, such as a part of dr.yaml, and stay as they are.</summary>
    /// <inheritdoc cref="Lines"/>
    public static List<string> Hint(string prefix, string hint, int indent, int width)
    {
        var lines = TerminalText.Escape(hint).Split('\n');
        return [.. Lines(prefix, $"hint: {lines[0]}", indent, width), .. lines.Skip(1)];
    }

    // A command is in backticks, or else it ends with its clause. A number stays with its unit, and a date with its time.
    [GeneratedRegex(
        @"\s*(\(?`[^`]*`\S*|(dr-restore|dr-service|kubectl) (?=[^;`]* -)[^;`]*;?|\d{4}-\d\d-\d\d \d\d:\S+|[\d.]+ (s|min|h|[KMGT]iB)\b\S*|\S+)"
    )]
    private static partial Regex Word();
}
