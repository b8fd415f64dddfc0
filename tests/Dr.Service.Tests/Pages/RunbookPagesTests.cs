using System.Text.RegularExpressions;
using Dr.Application.Runbooks;
using Dr.Service.Pages.Runbooks;
using Dr.Testing.Servers;

namespace Dr.Service.Tests.Pages;

public sealed partial class RunbookPagesTests
{
    [Theory]
    [InlineData("<script>alert(1)</script>", "<p>&lt;script&gt;alert(1)&lt;/script&gt;</p>")]
    [InlineData("a <b>c</b> <table>", "<p>a &lt;b&gt;c&lt;/b&gt; &lt;table&gt;</p>")]
    [InlineData("<javascript:alert(1)>", "<p>&lt;javascript:alert(1)&gt;</p>")]
    public void Raw_HTML_is_escaped(string markdown, string expected) => AssertRendered(markdown, expected);

    [Theory]
    [InlineData("[a](store-lost.md#b)", """<a href="/runbooks/store-lost.md#b">a</a>""")]
    [InlineData("[a](#b)", """<a href="#b">a</a>""")]
    [InlineData("[a](javascript:alert)", """<a href="/runbooks/javascript:alert">a</a>""")]
    [InlineData("see [`a` b](../docs/c.md).", "<p>see <code>a</code> b (<code>docs/c.md</code>).</p>")]
    [InlineData("[a](runbooks/drill.md)", """<a href="/runbooks/drill.md">a</a>""")]
    [InlineData("[a](../docs/reference/findings.md#etcd)", """<a href="/findings#etcd">a</a>""")]
    public void Links_lead_only_to_runbooks_and_finding_codes(string markdown, string expected) =>
        AssertRendered(markdown, expected);

    [Theory]
    [InlineData("## 2. Stop `etcd`, then wait", """<h2 id="2-stop-etcd-then-wait">""")]
    [InlineData("```sh\nls\n```", """<pre tabindex="0"><code class="language-sh">ls""")]
    [InlineData("| a |\n| --- |\n| b |", """role="region" aria-label="Table"><table>""")]
    [InlineData("| a |\n| --- |\n| b |", """<th scope="col">a</th>""")]
    [InlineData("| a |\n| --- |\n| `b \\| c` |", "<td><code>b | c</code></td>")]
    public void Headings_code_and_tables_have_the_markup_that_the_page_needs(string markdown, string expected) =>
        AssertRendered(markdown, expected);

    [Fact]
    public void Every_link_of_every_runbook_and_finding_entry_leads_to_an_existing_page_and_anchor()
    {
        var pages = Directory
            .GetFiles(Path.Combine(Lab.Root, "runbooks"), "*.md")
            .Select(file => Path.GetFileName(file))
            .ToDictionary(name => name, name => RunbookPages.Find(name)!.ToString());
        pages[RunbookPages.Findings] = FindingPages.Index.ToString();
        foreach (var entry in FindingIndex.Entries)
        {
            pages[entry.Code] = FindingPages.Find(entry.Code)!.ToString();
        }

        var links = (
            from page in pages
            from link in Link().Matches(page.Value)
            let target = link.Groups["page"].Value
            select (Page: target.Length == 0 ? page.Key : target, Anchor: link.Groups["anchor"].Value)
        ).ToList();

        Assert.Contains(links, link => link.Anchor.Length > 0);
        Assert.All(
            links,
            link => Assert.Contains(link.Anchor.Length == 0 ? "<h1" : $"id=\"{link.Anchor}\"", pages[link.Page])
        );
    }

    private static void AssertRendered(string markdown, string expected) =>
        Assert.Contains(expected, RunbookPages.Render(markdown).ToString(), StringComparison.Ordinal);

    [GeneratedRegex("""href="(/runbooks/)?(?<page>[^"#]*)#?(?<anchor>[^"]*)["]""")]
    private static partial Regex Link();
}
