using Dr.Findings;
using Dr.Infrastructure.Wording;

namespace Dr.Infrastructure.CommandLine.Screens;

/// <summary>Turns findings into the entries of a screen. Those with one cause are one entry. Pure.</summary>
/// <param name="isComplete">Every finding has an entry of its own, and no list is shortened.</param>
public sealed class ProblemList(bool isComplete)
{
    public const string SeeDetails = "the report and --verbose have each";

    private const int MaxCauses = 3;

    private static readonly char[] s_separators = [' ', '/', ':', ',', ';', '"', '`', '\''];

    /// <summary>No cause is left out, because the user is to confirm them.</summary>
    public bool HasAllCauses { get; init; }

    /// <summary>How many of the causes of one kind get an entry. The others share one.</summary>
    public int CountShown(int causes) => isComplete || HasAllCauses || causes <= MaxCauses ? causes : MaxCauses - 1;

    /// <summary>The most severe come last, because a terminal shows the end.</summary>
    /// <param name="labelOf">Null, or the label of a finding in place of its severity.</param>
    public IEnumerable<Problem> Of(IEnumerable<Finding> findings, Func<Finding, string?>? labelOf = null)
    {
        var kinds = findings
            .OrderByDescending(finding => finding.Severity)
            .DistinctBy(finding => (finding.Code, finding.Subject, finding.Message))
            .OrderBy(finding => finding.Severity)
            .GroupBy(finding =>
                (finding.Severity, finding.Code, Label: labelOf?.Invoke(finding) ?? Problem.LabelOf(finding.Severity))
            );
        return kinds.SelectMany(kind =>
            (isComplete ? kind.Select(Problem.Of) : Merge([.. kind])).Select(problem =>
                problem with
                {
                    Label = kind.Key.Label,
                }
            )
        );
    }

    public string Names(IEnumerable<string> names) =>
        isComplete ? string.Join(", ", names.Distinct()) : HumanText.Some(names);

    private List<Problem> Merge(List<Finding> findings)
    {
        var causes = findings.OrderBy(finding => finding.Subject, StringComparer.Ordinal).GroupBy(CauseOf).ToList();
        var shown = CountShown(causes.Count);
        var entries = causes.Take(shown).Select(cause => EntryOf([.. cause])).ToList();
        if (causes.Skip(shown).SelectMany(cause => cause).ToList() is [var next, ..] rest)
        {
            var others = Names(rest.Select(finding => finding.Subject));
            entries.Add(Problem.Of(next) with { Text = $"{next.Code} also for {others}; {SeeDetails}", Hint = "" });
        }

        // One hint for all is printed once, at the end.
        var hints = findings.Select(finding => finding.Hint).Distinct().ToList();
        return hints is [var common]
            ? [.. entries.SkipLast(1).Select(entry => entry with { Hint = "" }), entries[^1] with { Hint = common }]
            : entries;
    }

    private Problem EntryOf(List<Finding> cause)
    {
        var first = cause[0];
        var hint = cause.TrueForAll(finding => finding.Hint == first.Hint)
            ? first.Hint
            : $"for the first: {first.Hint}";
        return Problem.Of(first with { Subject = Names(cause.Select(finding => finding.Subject)), Hint = hint });
    }

    /// <summary>Its words, without those that name its subject.</summary>
    private static string CauseOf(Finding finding)
    {
        var own = finding.Subject.Split(s_separators).ToHashSet();
        return string.Join(
            ' ',
            $"{finding.Message} {finding.Hint}".Split(s_separators).Where(word => !own.Contains(word))
        );
    }
}
