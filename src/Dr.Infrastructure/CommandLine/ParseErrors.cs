using System.CommandLine;
using Dr.Errors;
using Dr.Infrastructure.Wording;

namespace Dr.Infrastructure.CommandLine;

/// <summary>Reports command line errors in the same format as all other errors.</summary>
internal static class ParseErrors
{
    /// <exception cref="DrException">The command line is wrong (<see cref="ErrorCode.Usage"/>); every mistake is named.</exception>
    public static void ThrowIfAny(ParseResult parsed, string program)
    {
        var taken = TakenForArgument(parsed);
        // Help, version and completion work whatever else is on the command line.
        if ((parsed.Errors.Count == 0 && taken is null) || parsed.Action is { ClearsParseErrors: true })
        {
            return;
        }

        throw new DrException(
            ErrorCode.Usage,
            taken is null ? string.Join("; ", Messages(parsed).Distinct()) : $"there is no option '{taken}' here",
            Next(parsed, string.Join(' ', PathOf(parsed, program)), taken ?? parsed.UnmatchedTokens.FirstOrDefault(""))
        );
    }

    // A mistyped option would be parsed as a positional argument such as POINT.
    // Long dashes come from commands copied from web pages.
    private static string? TakenForArgument(ParseResult parsed) =>
        parsed
            .CommandResult.Command.Arguments.SelectMany(argument => parsed.GetResult(argument)?.Tokens ?? [])
            .Except(parsed.Tokens.SkipWhile(token => token.Value != "--"))
            .Select(token => token.Value)
            .FirstOrDefault(word => word.Length > 0 && word[0] is '-' or '\u2013' or '\u2014');

    // A mistyped command is also a missing command; report it only once.
    private static IEnumerable<string> Messages(ParseResult parsed) =>
        parsed.UnmatchedTokens.Count > 0 && parsed.CommandResult.Command.Subcommands.Count > 0
            ? parsed.UnmatchedTokens.Take(1).Select(token => $"there is no command or option '{token}'")
            : parsed.Errors.Select(error => Decapitalised(error.Message));

    private static IEnumerable<string> PathOf(ParseResult parsed, string program) =>
        parsed.CommandResult.Command is RootCommand ? [program] : [program, parsed.CommandResult.Command.Name];

    private static string Next(ParseResult parsed, string path, string word)
    {
        var command = parsed.CommandResult.Command;
        var known = command
            .Subcommands.Select(sub => sub.Name)
            .Concat(command.Options.Select(option => option.Name))
            .Concat(parsed.RootCommandResult.Command.Options.Select(option => option.Name));
        var nearest = Spelling.Nearest(word.Replace("\u2013", "--").Replace("\u2014", "--"), known);
        return nearest is null ? $"run `{path} --help` for usage{Elsewhere(path)}"
            : nearest == word ? $"put {word} after `{path}`"
            : $"did you mean `{nearest}`?";
    }

    // The commands of the two programs are easily confused.
    private static string Elsewhere(string path) =>
        path switch
        {
            "dr-service" => "; `dr-restore` lists, verifies and restores points",
            "dr-restore" => "; `dr-service` creates, proves and prunes points",
            _ => "",
        };

    private static string Decapitalised(string message) =>
        char.ToLowerInvariant(message[0]) + message[1..].TrimEnd('.');
}
