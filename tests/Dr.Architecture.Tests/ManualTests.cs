using System.Text.RegularExpressions;
using Dr.Testing.Compatibility;

namespace Dr.Architecture.Tests;

/// <summary>Keeps the manual short and navigable. <see cref="DocumentTests"/> follows its links.</summary>
public sealed partial class ManualTests
{
    private const int MaxGuideWords = 1_200;
    private const int MaxWordsOfAllGuides = 18_000;
    private const int MaxRunbookWords = 700;

    // why: one is a list for look-up, and the other has every command that Dr would have run
    private static readonly string[] s_longRunbooks = ["runbooks/alerts.md", "runbooks/dr-restore-broken.md"];

    private static IEnumerable<string> Guides => Pages("docs/guides").Append("docs/getting-started.md");

    [Fact]
    public void No_guide_exceeds_its_word_limit() => Assert.Empty(LongerThan(MaxGuideWords, Guides));

    [Fact]
    public void The_guides_together_stay_within_their_word_limit() =>
        Assert.InRange(Guides.Sum(Words), MaxGuideWords, MaxWordsOfAllGuides);

    [Fact]
    public void No_runbook_exceeds_its_word_limit() =>
        Assert.Empty(LongerThan(MaxRunbookWords, Pages("runbooks").Except(s_longRunbooks)));

    [Fact]
    public void Every_page_is_linked_from_an_index()
    {
        var linked = Targets("docs/README.md").Concat(Targets("docs/design/README.md")).Append("docs/README.md");
        var pages = Pages("docs").Except(Pages("docs/operations")).Except(Pages("docs/decisions"));

        Assert.Empty(pages.Except(linked));
    }

    [Fact]
    public void Every_decision_is_in_its_index()
    {
        const string Index = "docs/decisions/README.md";

        Assert.Contains(Index, Targets("docs/README.md"));
        Assert.Empty(Pages("docs/decisions").Except(Targets(Index).Append(Index)));
    }

    [Fact]
    public void Every_page_that_a_release_names_exists() =>
        Assert.Empty(Release.Interface("pages").Where(page => !File.Exists(Path.Combine(Solution.Root, page))));

    [Fact]
    public void The_former_operations_folder_has_only_pointers_that_a_release_needs()
    {
        var pointers = Pages("docs/operations");

        Assert.Empty(pointers.Except(Release.Interface("pages")));
        Assert.Empty(LongerThan(30, pointers));
        Assert.All(pointers, pointer => Assert.NotEmpty(Targets(pointer)));
    }

    [Fact]
    public void No_page_or_message_uses_a_retired_file_name()
    {
        string[] files =
        [
            .. Pages("docs"),
            .. Pages("runbooks"),
            .. Pages("deploy"),
            .. Solution.SourceFiles("src").Select(Relative),
            "README.md",
            "CONTRIBUTING.md",
            "quickstart.sh",
        ];

        Assert.Empty(
            from file in files
            from Match name in RetiredName().Matches(Read(file))
            select $"{file}: {name.Value}"
        );
    }

    private static List<string> Pages(string folder) =>
        [
            .. Directory
                .EnumerateFiles(Path.Combine(Solution.Root, folder), "*.md", SearchOption.AllDirectories)
                .Select(Relative),
        ];

    private static IEnumerable<string> LongerThan(int limit, IEnumerable<string> pages) =>
        pages.Where(page => Words(page) > limit).Select(page => $"{page} has {Words(page)} words");

    // Counts as `wc -w` does.
    private static int Words(string page) => Word().Count(Read(page));

    private static IEnumerable<string> Targets(string page) =>
        from Match link in Link().Matches(Read(page))
        select Relative(Path.Combine(Solution.Root, Path.GetDirectoryName(page)!, link.Groups[1].Value));

    private static string Read(string file) => File.ReadAllText(Path.Combine(Solution.Root, file));

    private static string Relative(string file) => Path.GetRelativePath(Solution.Root, file);

    [GeneratedRegex(@"\S+")]
    private static partial Regex Word();

    [GeneratedRegex(@"\]\(([^)#\s]+\.md)[)#]")]
    private static partial Regex Link();

    // Every inventory is inventory.yaml, and the identities are recovery.age, prover.age and keys-identity.age.
    [GeneratedRegex(
        @"(?<![\w-])(((keys-)?identity|id)\.txt|(hosts|cluster|rancher|rehearsal|lab|same-cluster|new-(site|database|cluster|machine))\.yaml)"
    )]
    private static partial Regex RetiredName();
}
