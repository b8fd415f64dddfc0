using System.CommandLine;
using Dr.Infrastructure.CommandLine;
using Dr.Restore;
using Dr.Service;
using Dr.Testing.CommandLine;

namespace Dr.Architecture.Tests;

/// <summary>The commands and options of both programs, read from their command definitions.</summary>
internal static class CommandTree
{
    private static readonly ProgramEnvironment s_nowhere = Unattended.At("/", TimeProvider.System);

    private static readonly Dictionary<string, RootCommand> s_programs = new(StringComparer.Ordinal)
    {
        ["dr-restore"] = RestoreProgram.Root(s_nowhere),
        ["dr-service"] = ServiceProgram.Root(s_nowhere),
    };

    public static IReadOnlyDictionary<string, RootCommand> Programs => s_programs;

    /// <summary>Every command, and each of its options and positional arguments: <c>dr-restore run --yes</c>.</summary>
    public static IEnumerable<string> All() =>
        from program in s_programs
        from command in program.Value.Subcommands.Prepend<Command>(program.Value)
        let name = command == program.Value ? program.Key : $"{program.Key} {command.Name}"
        let arguments = command.Arguments.Select((_, index) => $"argument-{index + 1}")
        from word in OptionsOf(program.Value, command).Concat(arguments).Prepend("")
        select $"{name} {word}".TrimEnd();

    /// <summary>Whether any command of either program has that option.</summary>
    public static bool HasOption(string word) =>
        s_programs.Values.Any(root =>
            root.Subcommands.Append<Command>(root).Any(command => OptionsOf(root, command).Contains(word))
        );

    /// <summary>Returns the error in a command line, or null. Required arguments may be omitted.</summary>
    /// <param name="program">One of the two programs.</param>
    /// <param name="words">The arguments.</param>
    public static string? Mistake(string program, string words)
    {
        var root = s_programs[program];
        var all = words.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var named = all.TakeWhile(word => !word.StartsWith('-')).Take(1).SelectMany(word => word.Split('|')).ToList();
        if (named.Find(name => root.Subcommands.All(command => command.Name != name)) is { } stranger)
        {
            return $"{program} has no command '{stranger}'";
        }

        var commands = root.Subcommands.Where(command => named.Contains(command.Name)).DefaultIfEmpty(root).ToList();
        var options = all.TakeWhile(word => word != "--")
            .Where(word => word.StartsWith('-'))
            .Select(word => word.Trim('[', ']', ',', '.').Split('=')[0]);
        return
            options.FirstOrDefault(option => commands.Exists(command => !OptionsOf(root, command).Contains(option)))
                is { } unknown
            ? $"{program} {string.Join('|', named)} has no option '{unknown}'"
            : null;
    }

    /// <summary>Returns the error in a complete command line, including invalid values that the parser reports.</summary>
    public static string? MistakeOfWhole(string program, string words) =>
        Mistake(program, words)
        ?? s_programs[program].Parse(words).Errors.Select(error => error.Message).FirstOrDefault();

    private static IEnumerable<string> OptionsOf(RootCommand root, Command command) =>
        command
            .Options.Concat(root.Options.Where(option => option.Recursive))
            .SelectMany(option => option.Aliases.Append(option.Name));
}
