using System.Text;
using System.Text.RegularExpressions;

namespace Dr.Infrastructure.Redaction;

/// <summary>The filter that text from a server or a host passes before Dr shows or stores it (docs/decisions/0005). Pure.</summary>
public static partial class ServerText
{
    private const string Omitted = "…";
    private const int MaxLength = 600;

    /// <summary>Removes quoted structures and values, and everything that looks like a secret.</summary>
    /// <param name="values">What the server may quote in any form, such as the values of the request.</param>
    public static string Filter(string text, IEnumerable<string>? values = null)
    {
        // First, because a value may itself have a brace or a quote.
        foreach (var value in (values ?? []).Distinct().OrderByDescending(value => value.Length))
        {
            text = WithoutValue(text, value);
        }

        text = WithoutStructures(Diff().Replace(text, ""));
        text = WithoutSecrets(RejectedValue().Replace(text, Omitted));
        return text.Length <= MaxLength ? text : text[..MaxLength] + Omitted;
    }

    /// <summary>The last step of <see cref="Filter"/>, for the output of a program, whose log lines may be JSON.</summary>
    public static string WithoutSecrets(string text) =>
        TextScan.Redact(text, [.. TextScan.Find(text).Where(leak => !Explanation().IsMatch(text, leak.Start))]);

    // A value that is only part of a word is a coincidence.
    private static string WithoutValue(string text, string value) =>
        text.Contains(value, StringComparison.Ordinal)
            ? Regex.Replace(text, $"(?<![A-Za-z0-9]){Regex.Escape(value)}(?![A-Za-z0-9])", Omitted)
            : text;

    // Go and JSON both print them in braces. One that is cut off is removed to the end.
    private static string WithoutStructures(string text)
    {
        var kept = new StringBuilder();
        var depth = 0;
        for (var at = 0; at < text.Length; at++)
        {
            if (text[at] == '{')
            {
                kept.Append(depth++ == 0 ? $"{{{Omitted}}}" : "");
            }
            else if (depth == 0)
            {
                kept.Append(text[at]);
            }
            else if (text[at] == '}')
            {
                depth--;
            }
            else if (text[at] == '"')
            {
                at += Quoted().Match(text, at).Length - 1;
            }
        }

        return kept.ToString();
    }

    [GeneratedRegex("""\G"(?>\\.?|[^"\\])*"?""", RegexOptions.Singleline)]
    private static partial Regex Quoted();

    // The API server explains a refused change of a pod with a unified diff, or with one of Go's structures.
    [GeneratedRegex(@"\n(@@ |--- |[ \u00a0]+[&*]?\w+\.\w+\{).*", RegexOptions.Singleline)]
    private static partial Regex Diff();

    // The field errors of k8s.io/apimachinery.
    [GeneratedRegex(
        """(?<=(Invalid|Unsupported|Duplicate) value: )("(?>\\.|[^"\\])*"?|\[(?>"(?>\\.|[^"\\])*"|[^\]])+\]?)"""
    )]
    private static partial Regex RejectedValue();

    // After a colon, messages have their cause: "/etc/passwd: Permission denied", "(using password: YES)".
    [GeneratedRegex(@"\G(?<=: )([A-Z]?[a-z-]+ [a-z]|Forbidden|YES\)|NO\))")]
    private static partial Regex Explanation();
}
