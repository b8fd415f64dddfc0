using System.Globalization;
using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Testing.Runbooks;

namespace Dr.Architecture.Tests;

/// <summary>Every command in a runbook must exist, because an on-call engineer will type it as written.</summary>
public sealed partial class RunbookTests
{
    private static readonly string[] s_shape =
    [
        "Symptom",
        "Impact",
        "Preconditions",
        "What must be stopped",
        "Steps",
        "Verify",
        "Roll back",
    ];

    // why: these are not runbooks, but a decision tree, the conventions, a card, two checklists and a page on alerts
    private static readonly string[] s_otherwise =
    [
        "README",
        "conventions",
        "rescue-card",
        "before-the-restore",
        "after-the-restore",
        "alerts",
    ];

    private static string Folder => Path.Combine(Solution.Root, "runbooks");

    private static IEnumerable<string> Pages =>
        Directory
            .EnumerateFiles(Path.Combine(Solution.Root, "docs"), "*.md", SearchOption.AllDirectories)
            .Concat(Directory.EnumerateFiles(Folder, "*.md"))
            .Append(Path.Combine(Solution.Root, "README.md"));

    private static IEnumerable<string> Guides =>
        Directory
            .EnumerateFiles(Path.Combine(Solution.Root, "docs", "guides"), "*.md")
            .Append(Path.Combine(Solution.Root, "docs", "getting-started.md"))
            .Append(Path.Combine(Solution.Root, "README.md"));

    public static TheoryData<string> Disasters =>
        [
            .. Directory
                .EnumerateFiles(Folder, "*.md")
                .Select(file => Path.GetFileNameWithoutExtension(file))
                .Except(s_otherwise)
                .Order(StringComparer.Ordinal),
        ];

    [Fact]
    public void Every_command_and_option_that_a_page_names_exists()
    {
        var mentions = Pages.SelectMany(PageMention.In).ToList();

        Assert.True(mentions.Count > 100, "the pages were not read");
        Assert.Empty(
            mentions
                .Select(mention => (mention.Place, Mistake: mention.Mistake()))
                .Where(found => found.Mistake is not null)
                .Select(found => $"{found.Place}: {found.Mistake}")
        );
    }

    [Fact]
    public void Runbooks_and_guides_restore_only_proven_points() =>
        Assert.Empty(
            Directory
                .EnumerateFiles(Folder, "*.md")
                .Concat(Guides)
                .SelectMany(PageMention.In)
                .Where(mention => Unproven().IsMatch(mention.Words))
                .Select(mention => $"{mention.Place}: {mention.Words}")
        );

    [Fact]
    public void Every_exit_code_that_a_page_names_exists()
    {
        var known = Enum.GetValues<ErrorCode>().Select(code => (int)code).Prepend(0).ToHashSet();
        var unknown =
            from file in Pages
            from line in File.ReadLines(file).Index()
            from Match match in StatedCode().Matches(line.Item)
            where !known.Contains(int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture))
            select $"{Path.GetRelativePath(Solution.Root, file)}:{line.Index + 1}: {match.Value}";

        Assert.Empty(unknown);
    }

    [Theory]
    [MemberData(nameof(Disasters))]
    public void Every_page_has_the_same_structure(string page)
    {
        var read = RunbookPage.Read(Path.Combine(Folder, $"{page}.md"));

        Assert.Equal(s_shape, read.Sections);
    }

    [Theory]
    [MemberData(nameof(Disasters))]
    public void Every_page_can_be_run_as_written_and_a_test_runs_it(string page)
    {
        var read = RunbookPage.Read(Path.Combine(Folder, $"{page}.md"));

        Assert.NotEmpty(read.Steps);
        Assert.All(read.Steps, step => Assert.DoesNotMatch("…|<[a-z-]+>", step.Script));
        Assert.All(
            read.Steps.Where(step => step.Script.Contains("dr-restore", StringComparison.Ordinal)),
            step => Assert.True(step.Expected.Count > 0, $"{page}.md:{step.Line}: nothing says what it prints")
        );
        Assert.Contains(
            Solution.SourceFiles("tests/Dr.EndToEnd.Tests"),
            file =>
                Path.GetFileName(file).StartsWith("Runbook", StringComparison.Ordinal)
                && File.ReadAllText(file).Contains($"\"{page}\"", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void A_test_runs_every_guide_that_has_commands()
    {
        var tests = Solution.SourceFiles("tests/Dr.EndToEnd.Tests").Select(File.ReadAllText).ToList();

        Assert.Empty(
            from page in Guides.Select(RunbookPage.Read)
            where
                page.Steps.Count > 0
                && !tests.Exists(test => test.Contains($".Open(\"{page.Name}\")", StringComparison.Ordinal))
            select page.Name
        );
    }

    [Fact]
    public void The_decision_tree_links_to_every_page()
    {
        var tree = File.ReadAllText(Path.Combine(Folder, "README.md"));

        Assert.Empty(
            Directory
                .EnumerateFiles(Folder, "*.md")
                .Select(file => Path.GetFileName(file))
                .Where(name => name != "README.md" && !tree.Contains($"]({name})", StringComparison.Ordinal))
        );
    }

    [Fact]
    public void The_card_fits_a_sheet_of_paper()
    {
        var lines = File.ReadAllLines(Path.Combine(Folder, "rescue-card.md"));

        // why: A4 at 10 pt in a monospace font: 60 lines of 90 characters
        Assert.InRange(lines.Length, 20, 60);
        Assert.All(lines, line => Assert.InRange(line.Length, 0, 90));
    }

    [GeneratedRegex(@"^(drill|fetch|inventory|plan|preflight|run)\b.*\blatest(?!-proven)")]
    private static partial Regex Unproven();

    [GeneratedRegex(@"exit code (\d+)", RegexOptions.IgnoreCase)]
    private static partial Regex StatedCode();
}
