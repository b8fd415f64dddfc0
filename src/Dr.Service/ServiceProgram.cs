using System.CommandLine;
using Dr.Infrastructure.CommandLine;
using Dr.Service.Commands;
using Dr.Service.Work;

namespace Dr.Service;

/// <summary>The commands of dr-service.</summary>
internal static class ServiceProgram
{
    private const string Description = "Create recovery points of a cluster and prove that they can be restored.";

    public static Task<int> RunAsync(IReadOnlyList<string> arguments, Surroundings surroundings) =>
        CommandLineProgram.RunAsync(ServiceIdentity.Name, Description, Commands(surroundings), arguments, surroundings);

    /// <summary>The command tree, for validating command lines without running them.</summary>
    public static RootCommand Root(Surroundings surroundings) =>
        CommandLineProgram.Root(ServiceIdentity.Name, Description, Commands(surroundings), surroundings);

    private static DrCommand[] Commands(Surroundings surroundings) =>
        [
            new InitCommand(surroundings),
            new RunCommand(surroundings),
            new BackupCommand(surroundings),
            new CopyCommand(surroundings),
            new PruneCommand(surroundings),
            new HoldCommand(surroundings),
            new ReleaseCommand(surroundings),
            new ProveCommand(surroundings),
            new CheckCommand(surroundings),
            new RbacCommand(surroundings),
            new KeygenCommand(surroundings),
        ];
}
