using System.Text.RegularExpressions;

namespace Dr.Modules.Restores;

/// <summary>A namespace that is restored under another name, and the host names that lead to the original. Pure.</summary>
/// <param name="Services">The names of the original's Services.</param>
public sealed record ClonedNamespace(string Original, string Name, IReadOnlyList<string> Services)
{
    /// <summary>The IP addresses of those Services, which Dr cannot change.</summary>
    public IReadOnlyList<string> Addresses { get; init; } = [];

    /// <summary>Whether the original is in the same cluster. If not, this is a move, and no workload is stopped.</summary>
    public bool IsBeside { get; init; }

    /// <summary>
    /// Expressions for .NET and for <c>sed -E</c>, in which the name of the original is between the first and the last group. They find
    /// <c>ORIGINAL.svc</c>, and <c>SERVICE.ORIGINAL</c> unless it is in a path or begins a longer name.
    /// </summary>
    public IEnumerable<(string Pattern, int LastGroup)> HostPatterns()
    {
        yield return ($@"(^|%2E|[^A-Za-z0-9_-]){Original}(\.svc)", 2);
        if (Services.Count > 0)
        {
            yield return (
                $@"((^|//|:-|%[0-9A-F][0-9A-F]|\\/|[^A-Za-z0-9_/-]|(^| )-h)({string.Join('|', Services)})\.){Original}([^A-Za-z0-9_.-]|$)",
                5
            );
        }
    }

    /// <summary>Also changes settings such as <c>--namespace=ORIGINAL</c>, from which programs build their addresses.</summary>
    public string Redirect(string text)
    {
        if (!text.Contains(Original, StringComparison.OrdinalIgnoreCase))
        {
            return text;
        }

        var setting = ($"""(namespace["']? *[=: ] *["']?){Original}([^A-Za-z0-9_./-]|$)""", 2);
        foreach (var (pattern, last) in HostPatterns().Append(setting))
        {
            // Twice, because two names may share the character between them.
            text = Replace(Replace(text));

            string Replace(string input) =>
                Regex.Replace(input, pattern, $"${{1}}{Name}${{{last}}}", RegexOptions.IgnoreCase);
        }

        return text;
    }

    public bool IsNamedIn(string text) =>
        HostPatterns().Any(host => Regex.IsMatch(text, host.Pattern, RegexOptions.IgnoreCase));

    /// <summary>Whether a pod of the clone finds that host in the clone.</summary>
    public bool Contains(string host) =>
        (this with { Original = Name }).IsNamedIn(host)
        || host.Split('.') switch
        {
            [var service] => Services.Contains(service),

            // Two labels are SERVICE.NAMESPACE, unless the first names a pod of a StatefulSet.
            [var pod, var service] => Services.Contains(service) && Regex.IsMatch(pod, "-[0-9]+$"),
            _ => false,
        };
}
