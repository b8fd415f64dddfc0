using System.Text.RegularExpressions;

namespace Dr.Application.Runbooks;

/// <summary>The page that declares the finding codes. The build embeds it, and generates <see cref="Findings.Codes"/> from it.</summary>
public static partial class FindingIndex
{
    /// <summary>The page's path in the repository and in a release.</summary>
    public const string Page = "docs/reference/findings.md";

    /// <summary>The whole page, with links relative to the repository root.</summary>
    public static string Markdown { get; } = Target().Replace(Read(), target => FromRoot(target.Value));

    /// <summary>In the order of the page.</summary>
    public static IReadOnlyList<FindingEntry> Entries { get; } = [.. Row().Matches(Markdown).Select(EntryOf)];

    /// <returns>Null for an unknown code, which a point from another release may have.</returns>
    public static FindingEntry? Find(string code) => Entries.FirstOrDefault(entry => entry.Code == code);

    private static string Read()
    {
        using var reader = new StreamReader(typeof(FindingIndex).Assembly.GetManifestResourceStream("findings.md")!);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }

    private static string FromRoot(string target) =>
        Path.GetFullPath(target, $"/{Path.GetDirectoryName(Page)}").TrimStart('/');

    private static FindingEntry EntryOf(Match row) =>
        new(row.Groups["code"].Value, Cell(row.Groups["meaning"]), Cell(row.Groups["action"]));

    private static string Cell(Group cell) => cell.Value.Trim().Replace(@"\|", "|", StringComparison.Ordinal);

    [GeneratedRegex(
        @"^\| `(?<code>[^`]+)` \|(?<meaning>(\\\||[^|\n])*)\|(?<action>(\\\||[^|\n])*)\|$",
        RegexOptions.Multiline
    )]
    private static partial Regex Row();

    // The file in a link to another page of the repository.
    [GeneratedRegex(@"(?<=\]\()[\w./-]+(?=[#)])")]
    private static partial Regex Target();
}
