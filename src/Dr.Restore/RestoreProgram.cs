using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Restore.Commands;

namespace Dr.Restore;

internal static class RestoreProgram
{
    public const string Name = RestoreComposition.ProgramName;
    private const string Description = "List, verify and restore the recovery points of a cluster.";

    public static Task<int> RunAsync(IReadOnlyList<string> arguments, Surroundings surroundings) =>
        CommandLineProgram.RunAsync(
            Name,
            Description,
            Commands(surroundings),
            arguments,
            surroundings,
            Store(surroundings)
        );

    /// <summary>The command tree, for checking command lines without running them.</summary>
    public static RootCommand Root(Surroundings surroundings) =>
        CommandLineProgram.Root(Name, Description, Commands(surroundings), surroundings, Store(surroundings));

    private static Option[] Store(Surroundings surroundings) =>
        [new StoreOption(surroundings) { Recursive = true }, new StoreAsOfOption { Recursive = true }];

    private static DrCommand[] Commands(Surroundings surroundings)
    {
        DrCommand[] commands =
        [
            new ListCommand(surroundings),
            new ShowCommand(surroundings),
            new LsCommand(surroundings),
            new GetCommand(surroundings),
            new DiffCommand(surroundings),
            new VerifyCommand(surroundings),
            new FetchCommand(surroundings),
            new InventoryCommand(surroundings),
            new PreflightCommand(surroundings),
            new PlanCommand(surroundings),
            new RunCommand(surroundings),
            new ReplaceCommand(surroundings),
            new ResumeCommand(surroundings),
            new DrillCommand(surroundings),
        ];
        Array.ForEach(commands, command => command.Wrapper = CopyHint.RunAsync);
        return commands;
    }
}
