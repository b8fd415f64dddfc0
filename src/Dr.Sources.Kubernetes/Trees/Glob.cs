namespace Dr.Sources.Kubernetes.Trees;

/// <summary>A pattern in which <c>*</c> matches any characters and everything else is literal.</summary>
public sealed class Glob(string text)
{
    public static readonly Glob Any = new("*");

    private readonly string[] _parts = text.Split('*');

    public string Text => text;

    internal bool IsLiteral => _parts.Length == 1;

    public bool Matches(string name)
    {
        if (_parts.Length == 1)
        {
            return name == Text;
        }

        var first = _parts[0];
        var last = _parts[^1];
        if (
            name.Length < first.Length + last.Length
            || !name.StartsWith(first, StringComparison.Ordinal)
            || !name.EndsWith(last, StringComparison.Ordinal)
        )
        {
            return false;
        }

        var rest = name.AsSpan(first.Length, name.Length - first.Length - last.Length);
        foreach (var part in _parts.AsSpan(1, _parts.Length - 2))
        {
            var at = rest.IndexOf(part, StringComparison.Ordinal);
            if (at < 0)
            {
                return false;
            }

            rest = rest[(at + part.Length)..];
        }

        return true;
    }

    public override string ToString() => Text;
}
