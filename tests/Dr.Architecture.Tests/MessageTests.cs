using System.Reflection;
using System.Text.RegularExpressions;
using Dr.Application.Runbooks;
using Dr.Service.Logging;
using Dr.Service.Work;
using Microsoft.Extensions.Logging;

namespace Dr.Architecture.Tests;

/// <summary>Everything that Dr reports is explained in the documentation.</summary>
public sealed partial class MessageTests
{
    private static readonly string s_runbooks = Path.Combine(Solution.Root, "runbooks");
    private static readonly string s_sources = string.Concat(Solution.SourceFiles("src").Select(File.ReadAllText));

    // A file name, and the mark of an omission in a manifest. The lists in tests/released have them as codes.
    private static readonly string[] s_notFindings = ["kubeadm.yaml", "mysql.accounts"];

    [Fact]
    public void Every_finding_code_links_to_an_existing_page_and_section()
    {
        Assert.Empty(
            Codes().Where(code => !Exists(RunbookPage.Of(code))).Select(code => $"{code}: {RunbookPage.Of(code)}")
        );
        Assert.Equal(RunbookPage.Tree, RunbookPage.Of("unheard.of"));
    }

    [Fact]
    public void The_index_has_a_meaning_and_an_action_for_every_finding_code_and_no_other()
    {
        var indexed = FindingIndex.Entries.Select(entry => entry.Code).ToList();

        Assert.Empty(FindingIndex.Entries.Where(entry => entry.Meaning.Length == 0 || entry.Action.Length == 0));
        Assert.Equal(
            Codes()
                .Except(s_notFindings)
                .OrderBy(code => code.Split('.')[0], StringComparer.Ordinal)
                .ThenBy(code => code, StringComparer.Ordinal),
            indexed
        );
        Assert.Equal(
            FindingIndex.Entries.Select(entry => entry.Prefix).Distinct(),
            Heading().Matches(FindingIndex.Markdown).Select(Anchor)
        );
    }

    [Fact]
    public void No_finding_code_is_a_literal()
    {
        var prefixes = FindingIndex.Entries.Select(entry => entry.Prefix).ToHashSet();
        var literals =
            from Match literal in Literal().Matches(s_sources)
            where prefixes.Contains(literal.Groups[2].Value) || literal.Groups["severity"].Success
            select literal.Groups[1].Value;

        Assert.Equal(s_notFindings, literals.Distinct().Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Every_critical_code_has_a_page_of_its_own()
    {
        var codes = CriticalCode().Matches(s_sources).Select(CodeOf).ToList();

        Assert.True(codes.Count > 30, "the sources were not read");
        Assert.Empty(codes.Where(code => RunbookPage.Of(code) == RunbookPage.Tree));
    }

    [Fact]
    public void Every_command_in_a_message_is_valid()
    {
        var mistakes =
            from file in Solution.SourceFiles("src")
            from Match named in Command().Matches(File.ReadAllText(file))
            let words = Hole().Replace(named.Groups[2].Value, "X").Replace("\\\"", "\"", StringComparison.Ordinal)
            let mistake = CommandTree.MistakeOfWhole(named.Groups[1].Value, words)
            where mistake is not null
            select $"{Path.GetRelativePath(Solution.Root, file)}: {named.Value}: {mistake}";

        Assert.Empty(mistakes);
    }

    [Fact]
    public void The_documented_log_events_and_levels_match_the_code()
    {
        var logged =
            from method in typeof(Log).GetMethods(BindingFlags.Public | BindingFlags.Static)
            let line = method.GetCustomAttribute<LoggerMessageAttribute>()
            where line is not null
            orderby line.EventId
            select $"{line.EventId} {Word(line.Level)} {line.EventName}";
        var documented = Row()
            .Matches(File.ReadAllText(Path.Combine(Solution.Root, "docs/reference/logs.md")))
            .Select(row => $"{row.Groups[1].Value} {row.Groups[2].Value} {row.Groups[3].Value}");

        Assert.Equal(logged, documented);
    }

    /// <summary>The codes that the sources use.</summary>
    internal static List<string> Codes() =>
        [.. Constant().Matches(s_sources).Select(CodeOf).Union(JobCodes()), .. s_notFindings];

    private static string CodeOf(Match constant) =>
        (string)
            typeof(Findings.Codes)
                .GetNestedType(constant.Groups[1].Value)!
                .GetField(constant.Groups[2].Value)!
                .GetRawConstantValue()!;

    // JobAlerts builds these from the kind of the job.
    private static IEnumerable<string> JobCodes() =>
        from kind in Enum.GetValues<JobKind>()
        from how in (string[])["degraded", "failed", "silent"]
        select $"work.{kind.Word()}-{how}";

    private static bool Exists(string page)
    {
        var parts = page.Split('#');
        var file = Path.Combine(s_runbooks, parts[0]);
        return File.Exists(file)
            && (parts.Length == 1 || Heading().Matches(File.ReadAllText(file)).Any(match => Anchor(match) == parts[1]));
    }

    // Builds the anchor as git hosting services do.
    private static string Anchor(Match heading) => heading.Groups[1].Value.Trim().ToLowerInvariant().Replace(' ', '-');

    private static string Word(LogLevel level) =>
        level == LogLevel.Information ? "info" : level.ToString().ToLowerInvariant();

    // Excludes file and unit names, which have the same form.
    [GeneratedRegex(@"(?<severity>Severity\.\w+,\s*)?""(([a-z-]+)\.(?!(?:css|db|json|key|md|service)"")[a-z0-9-]+)""")]
    private static partial Regex Literal();

    [GeneratedRegex(@"\bCodes\.(\w+)\.(\w+)")]
    private static partial Regex Constant();

    [GeneratedRegex(@"Severity\.Critical,\s*Codes\.(\w+)\.(\w+)")]
    private static partial Regex CriticalCode();

    // One without any word after it is only spoken of.
    [GeneratedRegex(@"`(dr-restore|dr-service) ([a-z]+ [^`\n]+)`")]
    private static partial Regex Command();

    [GeneratedRegex(@"\{[^{}]*\}")]
    private static partial Regex Hole();

    [GeneratedRegex(@"^## (.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"^\| (\d{4}) \| (\w+) \| (\w+) \|", RegexOptions.Multiline)]
    private static partial Regex Row();
}
