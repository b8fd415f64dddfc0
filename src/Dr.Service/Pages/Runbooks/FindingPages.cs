using Dr.Application.Runbooks;
using Dr.Infrastructure.WebMarkup;

namespace Dr.Service.Pages.Runbooks;

/// <summary>The index of finding codes, and one page for each of its entries.</summary>
internal static class FindingPages
{
    public static Html Index => RunbookPages.Render(FindingIndex.Markdown);

    /// <summary>The code as a link to its entry. A code that this release does not know stays text.</summary>
    public static Html Link(string code) =>
        FindingIndex.Find(code) is { } entry
            ? (Html)$"""<a href="{RunbookPages.Findings}/{entry.Code}">{entry.Code}</a>"""
            : $"{code}";

    /// <returns>Null if there is no such code.</returns>
    public static Html? Find(string code) =>
        FindingIndex.Find(code) is { } entry
            ? RunbookPages.Render(
                $"""
                # `{entry.Code}`

                **Meaning:** {entry.Meaning}.

                **Action:** {entry.Action}.

                [Runbook]({RunbookPage.Of(entry.Code)}) · [All finding codes]({FindingIndex.Page}#{entry.Prefix})
                """
            )
            : null;
}
