using System.Text.RegularExpressions;
using Dr.Application.Runbooks;

namespace Dr.Restore.Views;

/// <summary>The result of <c>explain --json</c>: one entry for each code, or all entries of a prefix.</summary>
internal sealed partial record ExplanationView(IReadOnlyList<ExplanationView.Entry> Entries)
{
    public static ExplanationView Of(IEnumerable<FindingEntry> entries) =>
        new([
            .. entries.Select(entry => new Entry(
                entry.Code,
                Plain(entry.Meaning),
                Plain(entry.Action),
                $"runbooks/{RunbookPage.Of(entry.Code)}"
            )),
        ]);

    // Backticks stay, as in hints.
    private static string Plain(string markdown) => Bold().Replace(Link().Replace(markdown, "$1 ($2)"), "$1");

    [GeneratedRegex(@"\[([^\[\]]+)\]\(([^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"\*\*(\w[^*]*)\*\*")]
    private static partial Regex Bold();

    /// <param name="Runbook">A path in the repository and in a release.</param>
    internal sealed record Entry(string Code, string Meaning, string Action, string Runbook);
}
