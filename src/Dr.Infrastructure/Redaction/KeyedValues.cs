using System.Text.RegularExpressions;

namespace Dr.Infrastructure.Redaction;

/// <summary>
/// Finds values in free text by the names before them: <c>password = x</c>, <c>"apiToken": "x"</c>, <c>--password x</c>,
/// <c>&amp;token=x</c>, <c>&lt;password&gt;x&lt;</c>, in any format. Comment lines are skipped, because they show example settings.
/// </summary>
internal static partial class KeyedValues
{
    private const int MaxKeyLength = 80;

    // Comment lines are shorter than this. Without a limit, text with no line breaks would be rescanned for each word.
    private const int MaxLineLength = 1000;

    /// <summary>False if neither this class nor <see cref="EmbeddedObjects"/> can find anything. Their keys all contain one of these marks.</summary>
    public static bool MayBeIn(string text) => text.AsSpan().IndexOfAny(SensitiveKey.Marks) >= 0;

    public static IEnumerable<TextLeak> Find(string text)
    {
        var from = 0;
        while (from < text.Length && text.AsSpan(from).IndexOfAny(SensitiveKey.Marks) is var hit and >= 0)
        {
            var start = from + hit;
            while (start > 0 && from + hit - start < MaxKeyLength && IsKeyLetter(text[start - 1]))
            {
                start--;
            }

            var end = from + hit;
            while (end < text.Length && IsKeyLetter(text[end]))
            {
                end++;
            }

            if (end - start <= MaxKeyLength && Evaluate(text, start, end) is { } leak)
            {
                yield return leak;
            }

            from = end;
        }
    }

    private static TextLeak? Evaluate(string text, int start, int end)
    {
        var isVariable = start > 1 && text[start - 1] == '{' && text[start - 2] == '$';
        if (isVariable || SensitiveKey.Evaluate(text[start..end]) is not { } kind || IsComment(text, start))
        {
            return null;
        }

        var match = Separator(text, start).Match(text, end);
        if (!match.Success)
        {
            return null;
        }

        var value = match.Groups["v"];
        var isQuoted = value.Index > 0 && text[value.Index - 1] is '"' or '\'';
        return (isQuoted || !Call().IsMatch(value.Value)) && LiteralValue.IsSecret(kind, value.Value)
            ? new TextLeak(kind, value.Index, value.Length)
            : null;
    }

    private static Regex Separator(string text, int start) =>
        text.AsSpan(start).StartsWith("--", StringComparison.Ordinal) ? Argument()
        : start > 0 && text[start - 1] == '<' ? Element()
        : text.AsSpan(start).StartsWith("requirepass", StringComparison.Ordinal) ? Argument()
        : text.AsSpan(start).StartsWith("masterauth", StringComparison.Ordinal) ? Argument()
        : Assignment();

    private static bool IsKeyLetter(char letter) => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '-' or '.';

    private static bool IsComment(string text, int start)
    {
        var before = text.AsSpan(Math.Max(0, start - MaxLineLength), Math.Min(start, MaxLineLength));
        var line = text.AsSpan(start - before.Length + before.LastIndexOf('\n') + 1).TrimStart(" \t");
        return line.StartsWith("#", StringComparison.Ordinal)
            || line.StartsWith(";", StringComparison.Ordinal)
            || line.StartsWith("//", StringComparison.Ordinal);
    }

    // An unquoted YAML value runs to the end of the line, or follows a | or >. In other formats it ends at a space or punctuation.
    [GeneratedRegex(
        """
            \G\\?["']?\]?[ \t]*(?:
                :[ \t]+[|>][+-]?\d?[ \t]*\n[ \t]*(?<v>[^\n]+)
                |(?:=>|:=|=|:)[ \t]*(?:
                    \\?"(?<v>(?:[^"\\\n]|\\[^"\n])*?)\\?"
                    |'(?<v>[^'\n]*)'
                )
                |:[ \t]+(?<v>[^\s"',;{}\[\]][^\n,}]{0,2000}?)[ \t]{0,100}(?=[,}\n]|[ ]\#|$)
                |(?:=>|:=|=|:)[ \t]*(?<v>[^\s"',;&<>)]+)
            )
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Assignment();

    // A function call or lookup is not a literal.
    [GeneratedRegex(@"^[A-Za-z_][\w.]*[\[(]")]
    private static partial Regex Call();

    [GeneratedRegex("""\G(?:=|[ \t]+)["']?(?<v>[^\s"']+)""")]
    private static partial Regex Argument();

    [GeneratedRegex("""\G[^>\n]*>(?<v>[^<\n]+)<""")]
    private static partial Regex Element();
}
