using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Dr.Infrastructure.CommandLine;

/// <summary>For a program, its commands by task. For a command, the library's help with examples and the exit codes below.</summary>
internal sealed class HelpText(string program, IReadOnlyList<CommandGroup> groups, int terminalWidth)
    : SynchronousCommandLineAction
{
    // Longer lines are hard to read, even on a wide terminal.
    private const int MaxWidth = 100;

    private readonly int _width = Math.Min(terminalWidth, MaxWidth);

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        var output = parseResult.InvocationConfiguration.Output;
        if (parseResult.CommandResult.Command is DrCommand command)
        {
            new HelpAction { MaxWidth = _width }.Invoke(parseResult);
            WriteExamples(output, command);
            WriteSection(output, "Exit codes", ExitCodes.Table.Select(row => ($"{row.Code}", row.Meaning)), 3);
        }
        else
        {
            WriteProgram(output, parseResult.CommandResult.Command);
        }

        return ExitCodes.Done;
    }

    private static void WriteExamples(TextWriter output, DrCommand command)
    {
        output.WriteLine("Examples:");
        foreach (var example in command.Examples)
        {
            output.WriteLine($"  # {example.Purpose}");
            output.WriteLine($"  {example.CommandLine}");
        }

        output.WriteLine();
    }

    private static string UsageOf(Option option)
    {
        var names = option.Aliases.Where(alias => alias is ['-', not '?']).Append(option.Name);
        return $"{string.Join(", ", names)} {option.HelpName}".TrimEnd();
    }

    private void WriteProgram(TextWriter output, Command root)
    {
        output.WriteLine(root.Description);
        output.WriteLine();
        output.WriteLine($"Usage: {program} COMMAND [options]");
        output.WriteLine();
        var column = root.Subcommands.Max(command => command.Name.Length);
        foreach (var group in groups)
        {
            var rows = group.Commands.Select(command => (command.Name, command.Description ?? ""));
            WriteSection(output, group.Title, rows, column);
        }

        var options = root
            .Options.Where(option => !option.Hidden)
            .Select(option => (Usage: UsageOf(option), option.Description ?? ""))
            .ToList();
        WriteSection(output, "Options", options, options.Max(option => option.Usage.Length));
        output.WriteLine($"Run `{program} COMMAND --help` for its arguments, examples and exit codes.");
    }

    private void WriteSection(TextWriter output, string title, IEnumerable<(string Name, string Text)> rows, int column)
    {
        output.WriteLine($"{title}:");
        foreach (var (name, text) in rows)
        {
            var line = $"  {name.PadRight(column)} ";
            var indent = line.Length;
            foreach (var word in text.Split(' '))
            {
                if (line.Length > indent && line.Length + 1 + word.Length > _width)
                {
                    output.WriteLine(line);
                    line = new string(' ', indent);
                }

                line += $" {word}";
            }

            output.WriteLine(line);
        }

        output.WriteLine();
    }
}
