using System.CommandLine;
using System.Text.RegularExpressions;
using Dr.Application.Runbooks;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Restore.Views;
using Spectre.Console;

namespace Dr.Restore.Commands;

internal sealed partial class ExplainCommand : DrCommand
{
    private const int MaxSuggested = 5;

    private readonly Argument<string> _code = new("CODE")
    {
        Description = "codes of findings or alerts, separated by commas, or a prefix such as etcd to list its codes",
        HelpName = "CODE",
    };

    public ExplainCommand(ProgramEnvironment environment)
        : base(environment, "explain", "Explain a finding code. Needs no configuration, store or network.")
    {
        _code.CompletionSources.Add(_ => Codes);
        Arguments.Add(_code);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore explain etcd.no-quorum", "show what it means, what to do, and its runbook"),
            new("dr-restore explain volumes", "list the codes that start with volumes"),
        ];

    private static IEnumerable<string> Codes => FindingIndex.Entries.Select(entry => entry.Code);

    private static IEnumerable<string> Prefixes => FindingIndex.Entries.Select(entry => entry.Prefix).Distinct();

    protected override Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var typed = invocation.Required(_code);
        // A pasted code may have quotes, brackets, an @HOST or the rest of its line around it.
        var text = Hyphen().Replace(typed.ToLowerInvariant(), "-");
        var words = Word().Matches(text).Select(match => match.Value).ToList();
        if (words.Distinct().Select(FindingIndex.Find).OfType<FindingEntry>().ToList() is [_, ..] found)
        {
            foreach (var unknown in words.Except(Codes).Where(ResemblesCode))
            {
                invocation.Warn($"'{unknown}' is not a finding code; {HintFor([unknown])}");
            }

            var view = ExplanationView.Of(found);
            invocation.Write(view, console => WriteEntries(console, view));
        }
        else if (words is [var prefix] && Prefixes.Contains(prefix))
        {
            var view = ExplanationView.Of(FindingIndex.Entries.Where(entry => entry.Prefix == prefix));
            invocation.Write(view, console => WriteList(console, view));
        }
        else
        {
            throw new DrException(ErrorCode.Usage, $"'{typed.Trim()}' is not a finding code", HintFor(words));
        }

        return Task.FromResult<ErrorCode?>(null);
    }

    private static bool ResemblesCode(string word) => word.Split('.') is [var prefix, _] && Prefixes.Contains(prefix);

    private static void WriteEntries(IAnsiConsole console, ExplanationView view)
    {
        foreach (var (index, entry) in view.Entries.Index())
        {
            if (index > 0)
            {
                console.WriteLine();
            }

            console.Facts(
                ("code", entry.Code),
                ("meaning", entry.Meaning),
                ("action", entry.Action),
                ("runbook", entry.Runbook)
            );
        }
    }

    private static void WriteList(IAnsiConsole console, ExplanationView view) =>
        console.Facts([.. view.Entries.Select(entry => (entry.Code, entry.Meaning))]);

    private static string HintFor(List<string> words) =>
        Near(words.Find(word => word.Contains('.', StringComparison.Ordinal)) ?? string.Join('.', words))
            is [_, ..] near
            ? $"did you mean {string.Join(" or ", near)}?"
            : $"give one of these prefixes to list its codes: {string.Join(", ", Prefixes)}";

    // Codes of which the text is a part come first, then those that it misspells.
    private static List<string> Near(string text)
    {
        List<string> known = [.. Prefixes, .. Codes];
        var containing = known.Where(name => text.Length > 0 && name.Contains(text, StringComparison.Ordinal));
        var misspelt = Spelling.NearestNames(text, known).Where(name => Spelling.Nearest(text, [name]) is not null);
        return [.. containing.Union(misspelt).Take(MaxSuggested)];
    }

    [GeneratedRegex(@"\w+([.-]\w+)*")]
    private static partial Regex Word();

    // Chats and documents replace hyphens with other dashes, and break lines after them.
    [GeneratedRegex(@"\p{Pd}(\r?\n\s*)?")]
    private static partial Regex Hyphen();
}
