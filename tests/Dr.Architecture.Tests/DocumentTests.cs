using System.Text.RegularExpressions;
using Dr.Errors;

namespace Dr.Architecture.Tests;

/// <summary>Checks the documentation against the code where that is possible.</summary>
public sealed partial class DocumentTests
{
    [Fact]
    public void Every_exit_code_is_documented_and_no_other()
    {
        var documented = TableRow()
            .Matches(File.ReadAllText(Path.Combine(Solution.Root, "docs/decisions/0005-errors-and-exit-codes.md")))
            .Select(match => int.Parse(match.Groups[1].Value));

        Assert.Equal(Enum.GetValues<ErrorCode>().Select(code => (int)code).Prepend(0), documented);
    }

    [Fact]
    public void Every_link_between_documents_has_an_existing_target() =>
        Assert.Empty(Links().Where(link => !Path.Exists(Path.Combine(Solution.Root, link.Target))));

    [Fact]
    public void Every_link_to_a_heading_resolves() =>
        Assert.Empty(
            from file in Directory.EnumerateFiles(Solution.Root, "*.md", SearchOption.AllDirectories)
            where !file.Contains("/artifacts/", StringComparison.Ordinal)
            from Match link in Link().Matches(File.ReadAllText(file))
            let parts = link.Groups[1].Value.Split('#')
            where parts.Length == 2 && !parts[0].Contains("://", StringComparison.Ordinal)
            where
                !Anchors(parts[0].Length == 0 ? file : Path.Combine(Path.GetDirectoryName(file)!, parts[0]))
                    .Contains(parts[1])
            select $"{Path.GetRelativePath(Solution.Root, file)}: {link.Groups[1].Value}"
        );

    /// <summary>During a disaster, the release archive may be all that is available, with no network.</summary>
    [Fact]
    public void Pages_named_in_hints_and_all_pages_they_link_to_are_installed()
    {
        var copied = Copied().Match(File.ReadAllText(Path.Combine(Solution.Root, "eng/release.sh")));
        var installed = copied.Groups[1].Value.Split(' ');
        var named = Solution.SourceFiles("src").SelectMany(file => Page().Matches(File.ReadAllText(file)));

        Assert.Empty(named.Select(page => page.Value).Where(page => !IsInstalled(page)));
        Assert.Empty(Links().Where(link => IsInstalled(link.Page) && !IsInstalled(link.Target)));

        bool IsInstalled(string path) =>
            installed.Contains(path.Split('/')[0]) && Path.Exists(Path.Combine(Solution.Root, path));
    }

    [Fact]
    public void Every_package_is_listed_in_the_decision_on_dependencies()
    {
        var decision = File.ReadAllText(Path.Combine(Solution.Root, "docs/decisions/0002-dependencies.md"));
        var packages = Directory
            .EnumerateFiles(Path.Combine(Solution.Root, "src"), "*.csproj", SearchOption.AllDirectories)
            .SelectMany(file => Package().Matches(File.ReadAllText(file)).Select(match => match.Groups[1].Value));
        var unnamed = packages.Where(package => !decision.Contains(package, StringComparison.Ordinal));
        Assert.Empty(unnamed);
    }

    private static IEnumerable<string> Anchors(string page) =>
        File.ReadLines(page)
            .Where(line => line.StartsWith('#'))
            .Select(line =>
                string.Concat(
                    line.TrimStart('#')
                        .Trim()
                        .ToLowerInvariant()
                        .Replace(' ', '-')
                        .Where(letter => char.IsLetterOrDigit(letter) || letter is '-' or '_')
                )
            );

    /// <summary>Page and target are both paths from the repository root.</summary>
    private static IEnumerable<(string Page, string Target)> Links() =>
        from file in Directory.EnumerateFiles(Solution.Root, "*.md", SearchOption.AllDirectories)
        where !file.Contains("/artifacts/", StringComparison.Ordinal)
        from Match link in Link().Matches(File.ReadAllText(file))
        let target = link.Groups[1].Value.Split('#')[0]
        where target.Length > 0 && !target.Contains("://", StringComparison.Ordinal)
        select (
            Path.GetRelativePath(Solution.Root, file),
            Path.GetRelativePath(Solution.Root, Path.Combine(Path.GetDirectoryName(file)!, target))
        );

    [GeneratedRegex(@"^\| (\d+) \|", RegexOptions.Multiline)]
    private static partial Regex TableRow();

    [GeneratedRegex(@"\]\(([^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"cp -R ([\w. ]+) ""\$FOLDER/new/dr""")]
    private static partial Regex Copied();

    [GeneratedRegex(@"\b(docs|runbooks|deploy)/[\w/-]+\.md")]
    private static partial Regex Page();

    [GeneratedRegex(@"PackageReference Include=""([^""]+)""")]
    private static partial Regex Package();
}
