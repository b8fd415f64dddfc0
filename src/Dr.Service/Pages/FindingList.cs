using Dr.Findings;
using Dr.Infrastructure.WebMarkup;
using Dr.Service.Pages.Runbooks;

namespace Dr.Service.Pages;

/// <summary>A list of findings, most severe first, each with its next step and links to its entry and runbook.</summary>
internal static class FindingList
{
    public static Html Of(IReadOnlyList<Finding> findings) =>
        findings.Count == 0
            ? Html.None
            : $"""
                <ul class="findings">{findings.OrderByDescending(finding => finding.Severity).Select(Item)}</ul>
                """;

    /// <summary>The worst finding of each code, with a count of the rest. An export may report one code for a thousand objects.</summary>
    public static Html InBrief(IReadOnlyList<Finding> findings) =>
        Of([.. findings.GroupBy(finding => finding.Code).Select(Worst)]);

    private static Finding Worst(IGrouping<string, Finding> same)
    {
        var worst = same.MaxBy(finding => finding.Severity)!;
        var more = same.Count() - 1;
        return more == 0 ? worst : worst with { Message = $"{worst.Message} (and {more} more)" };
    }

    private static Html Item(Finding finding) =>
        $"""
            <li class="{finding.Severity.Word()}">
            <p><b>{finding.Severity.ToString()}:</b> {finding.Message}</p>
            {NextStep.Of(finding.Hint)}
            <p class="small">{finding.Subject} · {FindingPages.Link(finding.Code)} · {Runbook(finding.Code)}</p>
            </li>
            """;

    private static Html Runbook(string code) =>
        $"""<a href="{RunbookPages.Address(code)}">runbook<span class="unseen"> for {code}</span></a>""";
}
