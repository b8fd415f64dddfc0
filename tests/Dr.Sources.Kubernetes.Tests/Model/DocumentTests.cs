using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Dr.Infrastructure.Redaction;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Tests.Model;

/// <summary>The documentation page matches the code exactly.</summary>
public sealed partial class DocumentTests
{
    private static readonly string s_page = File.ReadAllText(PageOf());

    [Fact]
    public void The_page_lists_every_stripping_rule_verbatim() =>
        AssertTable("What is taken off an object", Stripping.Rules.Select(rule => (rule.Id, rule.Sentence)));

    [Fact]
    public void The_page_lists_every_reason_to_exclude_an_object_verbatim() =>
        AssertTable(
            "What is left out",
            TypeRules.All.Concat(ObjectRules.All).Select(rule => (rule.Code, rule.Sentence))
        );

    [Fact]
    public void The_page_lists_every_kind_of_leak_verbatim() =>
        AssertTable("Leaks", LeakKind.All.Select(kind => (kind.Code, kind.Sentence)));

    [Fact]
    public void The_page_lists_every_reason_not_to_restore_an_object_verbatim() =>
        AssertTable("# What is not restored", RestoreRules.All.Select(rule => (rule.Code, rule.Sentence)));

    [Fact]
    public void The_page_lists_every_tolerated_difference_verbatim() =>
        AssertTable("# What may differ afterwards", ObjectComparison.Tolerated.Select(rule => (rule.Code, rule.Why)));

    [Fact]
    public void The_page_names_every_exactly_compared_map_and_every_key_that_may_be_added() =>
        Assert.All(
            ObjectComparison.ExactMaps.Concat(ObjectComparison.AddedKeys),
            name => Assert.Contains($"`{name}`", Section("# What may differ afterwards"), StringComparison.Ordinal)
        );

    private static void AssertTable(string section, IEnumerable<(string, string)> expected)
    {
        var rows = Row().Matches(Section(section)).Select(row => (row.Groups[1].Value, row.Groups[2].Value));

        Assert.Equal(expected.Order(), rows.Order());
    }

    private static string Section(string section)
    {
        var from = s_page.IndexOf(
            $"\n## {section}\n".Replace("## #", "###", StringComparison.Ordinal),
            StringComparison.Ordinal
        );
        var to = s_page.IndexOf("\n##", from + 4, StringComparison.Ordinal);
        return to < 0 ? s_page[from..] : s_page[from..to];
    }

    private static string PageOf([CallerFilePath] string file = "") =>
        Path.Combine(Path.GetDirectoryName(file)!, "..", "..", "..", "docs", "reference", "object-rules.md");

    [GeneratedRegex(@"^\| `([a-z-]+)` \| (.+) \|$", RegexOptions.Multiline)]
    private static partial Regex Row();
}
