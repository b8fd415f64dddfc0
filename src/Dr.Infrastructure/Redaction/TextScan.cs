namespace Dr.Infrastructure.Redaction;

/// <summary>Scans and redacts one text.</summary>
public static class TextScan
{
    /// <summary>The suspected secrets in the text, in order and without overlaps.</summary>
    /// <param name="isProse">The text is a description, so only secrets with a recognizable format count.</param>
    public static IReadOnlyList<TextLeak> Find(string text, bool isProse = false)
    {
        // The fast path for almost every text.
        if (!ValuePatterns.MayBeIn(text) && (isProse || !KeyedValues.MayBeIn(text)))
        {
            return [];
        }

        var all = ValuePatterns.Find(text);
        if (!isProse)
        {
            all = all.Concat(EmbeddedObjects.Find(text)).Concat(KeyedValues.Find(text));
        }

        List<TextLeak> found = [];
        foreach (var leak in all.Where(leak => !IsCutOut(text, leak)).OrderBy(leak => leak.Start).ThenBy(Shortness))
        {
            if (found.Count == 0 || leak.Start >= found[^1].Start + found[^1].Length)
            {
                found.Add(leak);
            }
        }

        return found;
    }

    public static string Redact(string text, IReadOnlyList<TextLeak> leaks)
    {
        var parts = new List<string>();
        var from = 0;
        foreach (var leak in leaks)
        {
            parts.Add(text[from..leak.Start]);
            parts.Add(LiteralValue.Redacted);
            from = leak.Start + leak.Length;
        }

        return string.Concat(parts) + text[from..];
    }

    public static int LineOf(string text, int position) => text.AsSpan(0, position).Count('\n') + 1;

    private static int Shortness(TextLeak leak) => -leak.Length;

    private static bool IsCutOut(string text, TextLeak leak) =>
        text.AsSpan(leak.Start, leak.Length).Trim().SequenceEqual(LiteralValue.Redacted);
}
