using System.Text.RegularExpressions;
using Dr.Testing.Compatibility;

namespace Dr.Architecture.Tests;

/// <summary>Keeps the manual short and navigable. <see cref="DocumentTests"/> follows its links.</summary>
public sealed partial class ManualTests
{
    private const int MaxWordsOfIntroduction = 6_000;
    private const int MaxWordsOfReference = 30_000;
    private const int MaxGuideWords = 1_200;
    private const int MaxWordsOfAllGuides = 18_000;
    private const int MaxRunbookWords = 700;

    // why: one is a list for look-up, and the other has every command that Dr would have run
    private static readonly string[] s_longRunbooks = ["runbooks/alerts.md", "runbooks/dr-restore-broken.md"];

    private static readonly string[] s_introduction =
    [
        "README.md",
        "docs/getting-started.md",
        "docs/guides/concepts.md",
        "docs/guides/on-the-nodes.md",
    ];

    // These grow with the product.
    private static readonly string[] s_lists =
    [
        "commands",
        "configuration",
        "inventory",
        "findings",
        "metrics",
        "logs",
    ];

    private static IEnumerable<string> Guides => Pages("docs/guides").Append("docs/getting-started.md");

    private static IEnumerable<string> Pointers =>
        Pages("docs").Where(page => Read(page).Contains("This page has moved.", StringComparison.Ordinal));

    [Fact]
    public void The_introduction_stays_within_its_word_limit() =>
        Assert.InRange(s_introduction.Sum(Words), MaxGuideWords, MaxWordsOfIntroduction);

    [Fact]
    public void The_reference_stays_within_its_word_limit() =>
        Assert.InRange(
            Pages("docs/reference").Where(page => !s_lists.Contains(Path.GetFileNameWithoutExtension(page))).Sum(Words),
            MaxGuideWords,
            MaxWordsOfReference
        );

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
        string[] indexes = ["docs/README.md", "docs/guides/other-clusters.md", "docs/design/README.md"];
        var linked = indexes.SelectMany(Targets).Append("docs/README.md");
        var pages = Pages("docs").Except(Pointers).Except(Pages("docs/decisions"));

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
    public void A_page_that_has_moved_leaves_a_short_pointer_only_if_a_release_needs_it()
    {
        Assert.Empty(Pages("docs/operations").Except(Pointers));
        Assert.Empty(Pointers.Except(Release.Interface("pages")));
        Assert.Empty(LongerThan(30, Pointers));
        Assert.All(Pointers, pointer => Assert.NotEmpty(Targets(pointer)));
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
