namespace Dr.Architecture.Tests;

public sealed class HelpLayoutTests
{
    [Theory]
    [InlineData("dr-restore")]
    [InlineData("dr-service")]
    public void Every_command_is_in_one_group_and_status_is_first(string program)
    {
        var groups = HelpOf(program, "--help")
            .Split("\n\n")
            .Select(paragraph => paragraph.Split('\n'))
            .Where(lines => lines[0].EndsWith(':') && lines[0] != "Options:")
            .Select(lines => lines.Skip(1).Select(line => line.Split(' ')[2]).Where(name => name.Length > 0).ToList())
            .ToList();

        Assert.Equal(
            CommandTree.Programs[program].Subcommands.Select(command => command.Name).Distinct().Order(),
            groups.SelectMany(group => group).Order()
        );
        Assert.All(groups, group => Assert.InRange(group.Count, 2, 8));
        Assert.Equal("status", groups[0][0]);
    }

    [Theory]
    [InlineData("dr-restore")]
    [InlineData("dr-service")]
    public void No_line_of_any_help_has_more_than_100_columns(string program)
    {
        var pages = CommandTree
            .Programs[program]
            .Subcommands.Select(command => HelpOf(program, command.Name, "--help"))
            .Append(HelpOf(program, "--help"));

        Assert.All(pages.SelectMany(page => page.Split('\n')), line => Assert.True(line.TrimEnd().Length <= 100, line));
    }

    private static string HelpOf(string program, params string[] arguments)
    {
        using var output = new StringWriter();
        CommandTree.Programs[program].Parse(arguments).Invoke(new() { Output = output });
        return output.ToString();
    }
}
