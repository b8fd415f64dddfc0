using Dr.Findings;

namespace Dr.Infrastructure.CommandLine.Screens;

/// <summary>One cause, with what it affects.</summary>
/// <param name="Label">A severity, or the state of items: <c>not restored</c>.</param>
/// <param name="Hint">Empty if there is none.</param>
public sealed record Problem(Severity Severity, string Label, string Text, string Hint = "")
{
    public static Problem Of(Finding finding) =>
        new(
            finding.Severity,
            LabelOf(finding.Severity),
            $"{finding.Code} {finding.Subject}: {finding.Message}",
            finding.Hint
        );

    public static string LabelOf(Severity severity) =>
        severity switch
        {
            Severity.Critical => "critical",
            Severity.Warning => "warning",
            _ => "notice",
        };
}
