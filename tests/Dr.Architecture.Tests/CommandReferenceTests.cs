using System.CommandLine;
using Dr.Infrastructure.CommandLine;

namespace Dr.Architecture.Tests;

/// <summary>The command reference is generated from the programs. <c>DR_WRITE_REFERENCE=1</c> writes it.</summary>
public sealed class CommandReferenceTests
{
    [Fact]
    public void The_page_is_current()
    {
        var page = Path.Combine(Solution.Root, "docs/reference/commands.md");
        var generated = string.Join("\n\n", Paragraphs()) + "\n";
        if (Environment.GetEnvironmentVariable("DR_WRITE_REFERENCE") == "1")
        {
            File.WriteAllText(page, generated);
        }

        Assert.True(
            generated == File.ReadAllText(page),
            "docs/reference/commands.md is outdated: run DR_WRITE_REFERENCE=1 ./test.sh Dr.Architecture.Tests"
        );
    }

    private static IEnumerable<string> Paragraphs() =>
        [
            "# Commands",
            "This page is generated from the programs' help.",
            "## Exit codes",
            Table("code", ExitCodes.Table.Select(row => ($"{row.Code}", (string?)row.Meaning))),
            .. CommandTree.Programs.SelectMany(program => Program(program.Key, program.Value)),
        ];

    private static IEnumerable<string> Program(string name, RootCommand root) =>
        [
            $"## {name}",
            root.Description ?? "",
            Table("common option", Inputs(root)),
            .. root.Subcommands.Where(command => !command.Hidden).SelectMany(command => Command(name, root, command)),
        ];

    private static IEnumerable<string> Command(string program, RootCommand root, Command command)
    {
        yield return $"### {program} {command.Name}";
        yield return command.Description ?? "";

        // An option that several commands share is described once.
        var byFirstUse = Inputs(command)
            .ToLookup(input => root.Subcommands.First(other => Inputs(other).Contains(input)));
        if (byFirstUse.Contains(command))
        {
            yield return Table("argument or option", byFirstUse[command]);
        }

        foreach (var same in byFirstUse.Where(same => same.Key != command))
        {
            yield return $"As for [{same.Key.Name}](#{program}-{same.Key.Name}): {string.Join(", ", same.Select(input => input.Name))}.";
        }

        var examples = ((DrCommand)command).Examples.Select(example => $"# {example.Purpose}\n{example.CommandLine}\n");
        yield return $"```\n{string.Concat(examples)}```";
    }

    private static IEnumerable<(string Name, string? Meaning)> Inputs(Command command) =>
        [
            .. command.Arguments.Select(argument => ($"`{argument.HelpName ?? argument.Name}`", argument.Description)),
            .. command
                .Options.Where(option => !option.Hidden)
                .Select(option => ($"`{option.Name} {option.HelpName}".TrimEnd() + "`", option.Description)),
        ];

    private static string Table(string heading, IEnumerable<(string Name, string? Meaning)> rows) =>
        $"| {heading} | meaning |\n| --- | --- |"
        + string.Concat(rows.Select(row => $"\n| {Cell(row.Name)} | {Cell(row.Meaning)} |"));

    private static string Cell(string? text) => (text ?? "").Replace("|", "\\|").ReplaceLineEndings(" ");
}
