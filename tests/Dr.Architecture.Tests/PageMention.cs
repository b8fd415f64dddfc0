using System.Text.RegularExpressions;

namespace Dr.Architecture.Tests;

/// <summary>A command line or a single option that a page mentions.</summary>
/// <param name="Place">File and line.</param>
/// <param name="Program">Empty for a single option.</param>
/// <param name="Words">The program's arguments, or the option.</param>
/// <param name="IsTyped">True in a command block, where it must be complete and run as written.</param>
internal sealed partial record PageMention(string Place, string Program, string Words, bool IsTyped)
{
    public string? Mistake() =>
        Program.Length == 0
            ? CommandTree.HasOption(Words)
                ? null
                : $"no command has the option '{Words}'"
            : IsTyped
                ? CommandTree.MistakeOfWhole(Program, Words)
                : CommandTree.Mistake(Program, Words);

    public static IEnumerable<PageMention> In(string file)
    {
        var (block, number, name) = ("", 0, Path.GetRelativePath(Solution.Root, file));
        foreach (var line in File.ReadLines(file))
        {
            number++;
            var place = $"{name}:{number}";
            if (line.TrimStart().StartsWith("```", StringComparison.Ordinal))
            {
                block = block.Length > 0 ? "" : $"{line.Trim()[3..]} block";
            }
            else if (block.Length > 0)
            {
                foreach (var mention in Typed().Matches(WithoutComment(line)).Select(match => Of(place, match, block)))
                {
                    yield return mention;
                }
            }
            else
            {
                foreach (Match code in Code().Matches(line))
                {
                    foreach (var mention in InCode(place, code.Groups[1].Value))
                    {
                        yield return mention;
                    }
                }
            }
        }
    }

    private static IEnumerable<PageMention> InCode(string place, string code) =>
        Option().Match(code) is { Success: true } option && !ForeignOptions.Contains(option.Value)
            ? [new PageMention(place, "", option.Value, false)]
            : Typed().Matches(WithoutComment(code)).Select(match => Of(place, match, ""));

    private static PageMention Of(string place, Match match, string block)
    {
        // The runbooks set AT to this option if changes are stored.
        var words = match.Groups[2].Value.Trim().Replace("$AT", "--at=now", StringComparison.Ordinal);
        var isWhole =
            block.StartsWith("sh ", StringComparison.Ordinal) && !words.Contains('…', StringComparison.Ordinal);
        return new PageMention(place, match.Groups[1].Value, words, isWhole);
    }

    private static string WithoutComment(string line) => Comment().Replace(line, "");

    // why: options of servers and tools that the pages talk about
    private static readonly string[] ForeignOptions =
    [
        "--encryption-provider-config",
        "--bump-revision",
        "--mark-compacted",
        "--cert-file",
        "--key-file",
        "--trusted-ca-file",
        "--peer-",
        "--enable-v2",
        "--config-file",
        "--election-timeout",
        "--force-new-cluster",
        "--initial-cluster-state",
        "--etcd-prefix",
        "--etcd-servers-overrides",
        "--compact",
        "--rm",
        "--cluster-reset",
    ];

    [GeneratedRegex(
        @"(?:^|[|;&(]|\bexec|\bthen|\bdo)\s*(?:\$ )?(dr-restore|dr-service)(?![\w-])((?:[^|;&>#)\n]|(?<=\w)\|(?=\w))*)"
    )]
    private static partial Regex Typed();

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Code();

    [GeneratedRegex(@"^--[a-z][a-z0-9-]*")]
    private static partial Regex Option();

    [GeneratedRegex(@"(^|\s)#.*$")]
    private static partial Regex Comment();
}
