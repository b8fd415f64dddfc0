namespace Dr.Service.Pages;

/// <summary>Keeps a page from repeating an error. One outage fails the backups, makes the point partial, and stops continuous protection.</summary>
internal sealed class ShownCauses(IEnumerable<string> shown)
{
    private readonly List<string> _shown = [.. shown];

    public string Once(string cause)
    {
        if (_shown.Exists(text => text.Contains(cause, StringComparison.Ordinal)))
        {
            return "the same cause as above";
        }

        // A text often has another before it, such as the name of its source.
        var known = _shown
            .SelectMany(text => new[] { text, text[(text.IndexOf(": ", StringComparison.Ordinal) + 1)..].TrimStart() })
            .FirstOrDefault(text => text.Length > 20 && cause.Contains(text, StringComparison.Ordinal));
        _shown.Add(cause);
        return known is null ? cause : cause.Replace(known, "the same cause as above", StringComparison.Ordinal);
    }
}
