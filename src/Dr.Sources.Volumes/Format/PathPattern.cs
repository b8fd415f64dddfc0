using System.IO.Enumeration;
using System.Text.RegularExpressions;

namespace Dr.Sources.Volumes.Format;

/// <summary>
/// The patterns of the paths that a backup leaves out. One that begins with a slash matches a path from the volume's root, and any other a
/// name at any depth. The only wildcard is <c>*</c>, which restic, fnmatch and find all treat alike. Pure.
/// </summary>
internal static partial class PathPattern
{
    /// <summary>On a claim: patterns, separated by commas or lines.</summary>
    public const string Annotation = "dr-restore/exclude-paths";

    /// <summary>Reads a pattern as in .gitignore: a slash before its end anchors it.</summary>
    /// <exception cref="FormatException">It is not valid.</exception>
    public static string Parse(string text)
    {
        var trimmed = text.Trim().TrimEnd('/');
        var names = trimmed.Split('/', StringSplitOptions.RemoveEmptyEntries).SkipWhile(name => name == ".").ToList();
        if (Unsupported().IsMatch(trimmed) || names.Exists(name => name is "." or ".."))
        {
            throw new FormatException(
                $"'{text}' must be a name such as *.tmp, or a path such as /data/cache; the only wildcard is one *, which does not match a slash"
            );
        }

        return names is [] or ["*"]
            ? throw new FormatException(
                $"'{text}' would leave out all files; list the volume under volumes.exclude in dr.yaml instead"
            )
            : (trimmed.Contains('/') ? "/" : "") + string.Join('/', names);
    }

    /// <param name="path">Relative to the volume. The directories above it are not tested.</param>
    public static bool Matches(string pattern, string path)
    {
        var names = pattern.TrimStart('/').Split('/');
        var found = pattern[0] == '/' ? path.Split('/') : [Path.GetFileName(path)];
        return names.Length == found.Length
            && names
                .Zip(found)
                .All(pair => FileSystemName.MatchesSimpleExpression(pair.First, pair.Second, ignoreCase: false));
    }

    /// <summary>Whether it matches a path, or a directory above it.</summary>
    public static bool Covers(string pattern, string path) =>
        path.Length > 0 && (Matches(pattern, path) || Covers(pattern, Path.GetDirectoryName(path) ?? ""));

    /// <summary>For <c>--exclude</c>, after the path of the volume.</summary>
    public static string ForRestic(string pattern) => pattern[0] == '/' ? pattern : $"/**/{pattern}";

    /// <summary>For <c>find . -regextype posix-extended -regex</c>; empty without patterns.</summary>
    public static string ForFind(IEnumerable<string> patterns) =>
        string.Join(
            '|',
            patterns.Select(pattern =>
                (pattern[0] == '/' ? @"\." : ".*/")
                + SpecialToFind().Replace(pattern, @"\$0").Replace("*", "[^/]*", StringComparison.Ordinal)
            )
        );

    [GeneratedRegex(@"[?\[\]\\\p{Cc}]|\*\*|^!")]
    private static partial Regex Unsupported();

    [GeneratedRegex(@"[.+^$|(){}]")]
    private static partial Regex SpecialToFind();
}
