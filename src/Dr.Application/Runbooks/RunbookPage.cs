using Dr.Application.Configuration;
using Dr.Findings;

namespace Dr.Application.Runbooks;

/// <summary>Which page of the runbooks helps with a finding.</summary>
public static class RunbookPage
{
    /// <summary>The decision tree, for codes that have no page of their own.</summary>
    public const string Tree = "README.md";

    // Each module has the pages for its own codes. The longest matching prefix wins.
    private static readonly (string Prefix, string Page)[] s_pages =
    [
        ("alerts.", "alerts.md#alerts-do-not-arrive"),
        ("certificate.", "alerts.md#keys-and-certificates"),
        ("clock.", "alerts.md#work-failed"),
        ("continuous.", "alerts.md#continuous-protection"),
        ("copy.", "alerts.md#copies"),
        ("drill.", "drill.md"),
        ("kit.", "alerts.md#keys-and-certificates"),
        ("point.", "alerts.md#a-point-did-not-pass"),
        (Codes.Point.Archived, "alerts.md#the-store"),
        (Codes.Point.NotLocked, "alerts.md#the-store"),
        (Codes.Point.Shrunk, "alerts.md#a-point-is-much-smaller"),
        ("proof.", "alerts.md#a-point-did-not-pass"),
        ("protection.", "alerts.md#an-objective-is-missed"),
        (Codes.Protection.Suspect, "alerts.md#a-point-did-not-pass"),
        ("prune.", "alerts.md#work-failed"),
        ("rehearsal.", "drill.md"),
        ("run.", "whole-cluster-lost.md"),
        ("schedule.", "alerts.md#work-failed"),
        ("signing.", "alerts.md#keys-and-certificates"),
        ("store.", "alerts.md#the-store"),
        ("work.", "alerts.md#work-failed"),
        .. SourceModules.BuiltIn.SelectMany(module => module.Runbooks),
    ];

    /// <param name="code">Of a finding or an alert, for example <c>etcd.no-quorum</c>.</param>
    /// <returns>A file below <c>runbooks/</c>, with a section where the page has several.</returns>
    public static string Of(string code) =>
        s_pages
            .Where(entry => code.StartsWith(entry.Prefix, StringComparison.Ordinal))
            .OrderByDescending(entry => entry.Prefix.Length)
            .FirstOrDefault()
            .Page
        ?? Tree;
}
