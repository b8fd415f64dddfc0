using Dr.Node.Linux;

namespace Dr.Node.Files;

/// <summary>Matches entries against the patterns of <see cref="Protocol.ListFiles.Skipped"/>.</summary>
internal sealed class SkippedEntries(IReadOnlyList<string> patterns)
{
    // FNM_PATHNAME: a wildcard does not match a slash.
    private const int WithinName = 1;

    private readonly FileName[] _names = [.. from text in patterns where text[0] != '/' select new FileName(text)];
    private readonly FileName[] _paths = [.. from text in patterns where text[0] == '/' select new FileName(text[1..])];

    /// <param name="path">Relative to the root.</param>
    public bool Contains(FileName name, FileName path) =>
        name.MatchesAny(_names)
        || Array.Exists(_paths, pattern => Libc.Match(pattern.Terminated, path.Terminated, WithinName) == 0);
}
