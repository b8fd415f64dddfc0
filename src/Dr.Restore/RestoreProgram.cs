using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Application.Status;
using Dr.Infrastructure.CommandLine;
using Dr.Restore.Commands;
using Dr.Sources.Kubernetes.Naming;

namespace Dr.Restore;

internal static class RestoreProgram
{
    public const string Name = RestoreComposition.ProgramName;
    private const string Description = "List, verify and restore the recovery points of a cluster.";

    public static Task<int> RunAsync(IReadOnlyList<string> arguments, ProgramEnvironment environment) =>
        CommandLineProgram.RunAsync(
            Name,
            Description,
            Commands(environment),
            arguments,
            environment,
            Store(environment)
        );

    /// <summary>The command tree, for checking command lines without running them.</summary>
    public static RootCommand Root(ProgramEnvironment environment) =>
        CommandLineProgram.Root(Name, Description, Commands(environment), environment, Store(environment));

    private static Option[] Store(ProgramEnvironment environment) =>
        [
            new StoreOption(environment) { Recursive = true },
            new StoreAsOfOption { Recursive = true },
            .. RescueOptions.Create(),
        ];

    private static CommandGroup[] Commands(ProgramEnvironment environment)
    {
        CommandGroup[] groups =
        [
            new(
                "See what is protected",
                [new StatusCommand(environment, Name), new ListCommand(environment), new ShowCommand(environment)]
            ),
            new(
                "Undo a mistake in a running cluster",
                [
                    new HistoryCommand(environment),
                    new RollbackCommand(environment),
                    new RestoreCommand(environment),
                    new ResumeCommand(environment),
                ]
            ),
            new(
                "Read from a backup",
                [
                    new LsCommand(environment),
                    new GetCommand(environment),
                    new SqlCommand(environment),
                    new DiffCommand(environment),
                    new FetchCommand(environment),
                ]
            ),
            new("Test the backups", [new VerifyCommand(environment), new DrillCommand(environment)]),
            new(
                "Rebuild a cluster, or repair its etcd",
                [
                    new InventoryCommand(environment),
                    new PreflightCommand(environment),
                    new PlanCommand(environment),
                    new RunCommand(environment),
                    new ReplaceCommand(environment),
                ]
            ),
        ];
        var commands = groups.SelectMany(group => group.Commands).ToList();
        commands.ForEach(command => command.Wrapper = RescueSupport.RunAsync);
        NameOptions.AddParsers(commands);
        // why: the wrapper reads dr.yaml and the store, and explain must work without them
        return [.. groups, new("Get help", [new ExplainCommand(environment)])];
    }
}
