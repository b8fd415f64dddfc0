using Dr.Findings;
using Dr.Service.Pages;
using Dr.Service.Pages.Runbooks;

namespace Dr.Service.Tests.Pages;

public sealed class FindingPagesTests
{
    [Fact]
    public void A_finding_links_to_its_entry_and_to_its_runbook()
    {
        var list = ListOf("etcd.no-quorum");

        Assert.Contains("""<a href="/findings/etcd.no-quorum">etcd.no-quorum</a>""", list, StringComparison.Ordinal);
        Assert.Contains("""<a href="/runbooks/etcd-quorum-lost.md">""", list, StringComparison.Ordinal);
    }

    [Fact]
    public void A_code_that_this_release_does_not_know_stays_text()
    {
        var list = ListOf("<i>new</i>.code");

        Assert.Contains("&lt;i&gt;new&lt;/i&gt;.code", list, StringComparison.Ordinal);
        Assert.DoesNotContain("<i>", list, StringComparison.Ordinal);
        Assert.DoesNotContain("/findings", list, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("etcd.alarm", "<code>etcdctl alarm disarm</code>")]
    [InlineData("etcd.alarm", """<a href="/runbooks/alerts.md#etcd">""")]
    [InlineData("etcd.alarm", """<a href="/findings#etcd">""")]
    [InlineData("copy.differs", "(<code>docs/guides/copies.md</code>)")]
    public void An_entry_has_its_action_its_runbook_and_the_paths_of_other_pages(string code, string expected) =>
        Assert.Contains(expected, FindingPages.Find(code)!.ToString(), StringComparison.Ordinal);

    private static string ListOf(string code) =>
        FindingList.Of([new Finding(Severity.Warning, code, "etcd", "a message")]).ToString();
}
