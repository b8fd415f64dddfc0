using System.CommandLine;
using Dr.Application.Status;
using Dr.Infrastructure.CommandLine;
using Dr.Service.Commands;
using Dr.Service.Work;
using Dr.Sources.Kubernetes.Naming;

namespace Dr.Service;

/// <summary>The commands of dr-service.</summary>
internal static class ServiceProgram
{
    private const string Description = "Create recovery points of a cluster and prove that they can be restored.";

    public static Task<int> RunAsync(IReadOnlyList<string> arguments, ProgramEnvironment environment) =>
        CommandLineProgram.RunAsync(ServiceIdentity.Name, Description, Commands(environment), arguments, environment);

    /// <summary>The command tree, for validating command lines without running them.</summary>
    public static RootCommand Root(ProgramEnvironment environment) =>
        CommandLineProgram.Root(ServiceIdentity.Name, Description, Commands(environment), environment);

    private static CommandGroup[] Commands(ProgramEnvironment environment)
    {
        CommandGroup[] groups =
        [
            new(
                "Back up and check",
                [
                    new StatusCommand(environment, ServiceIdentity.Name),
                    new BackupCommand(environment).WithAccountHint(),
                    new ProveCommand(environment).WithAccountHint(),
                    new CheckCommand(environment).WithAccountHint(),
                ]
            ),
            new(
                "Manage the stored points",
                [
                    new CopyCommand(environment).WithAccountHint(),
                    new PruneCommand(environment).WithAccountHint(),
                    new HoldCommand(environment).WithAccountHint(),
                    new ReleaseCommand(environment).WithAccountHint(),
                ]
            ),
            new(
                "Set up and run the service",
                [
                    new InitCommand(environment),
                    new RunCommand(environment),
                    new KitCommand(environment),
                    new ToolsCommand(environment),
                    new KeygenCommand(environment),
                    new RbacCommand(environment),
                    new SetupCommand(environment),
                ]
            ),
        ];
        NameOptions.AddParsers(groups.SelectMany(group => group.Commands));
        return groups;
    }
}
