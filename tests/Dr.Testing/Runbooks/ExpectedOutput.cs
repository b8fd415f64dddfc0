using System.Text.RegularExpressions;

namespace Dr.Testing.Runbooks;

/// <summary>The command output that a runbook page shows.</summary>
public static partial class ExpectedOutput
{
    /// <summary>
    /// The first expected line that does not occur after the previous ones, or null if all do. <c>…</c> matches anything. Runs of spaces
    /// match regardless of length, because column widths depend on the content.
    /// </summary>
    public static string? FirstMissing(IReadOnlyList<string> expected, string output)
    {
        var lines = output.Split('\n');
        var from = 0;
        foreach (var wanted in expected.Where(line => line.Trim() is not ("" or "…")))
        {
            var pattern = $"^{string.Join(".*", Normal(wanted).Split('…').Select(word => Regex.Escape(word.Trim())))}$";
            var found = Enumerable
                .Range(from, lines.Length - from)
                .FirstOrDefault(
                    index =>
                        Readings(lines, index).Any(text => Regex.IsMatch(text, pattern, RegexOptions.CultureInvariant)),
                    -1
                );
            if (found < 0)
            {
                return wanted;
            }

            from = found + 1;
        }

        return null;
    }

    /// <summary>A line by itself, and with the indented lines onto which it may be wrapped.</summary>
    private static string[] Readings(string[] lines, int index)
    {
        var wrapped = lines.Skip(index + 1).TakeWhile(line => line.StartsWith(' '));
        return [Normal(lines[index]), Normal(string.Join(' ', wrapped.Prepend(lines[index])))];
    }

    private static string Normal(string line) => Blanks().Replace(line, " ").Trim();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Blanks();
}
