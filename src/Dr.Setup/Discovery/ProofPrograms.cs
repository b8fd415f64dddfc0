using Dr.Application.Configuration;
using Dr.Application.Tools;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Sources;
using Dr.Runs;
using Dr.Setup.Tools;

namespace Dr.Setup.Discovery;

/// <summary>Gets the programs for proofs from a cluster that was just set up, and names those that the user must install.</summary>
internal static class ProofPrograms
{
    public static async Task<(IReadOnlyList<RequiredProgram>, List<string> Gaps)> FetchAsync(
        DrConfiguration configuration,
        ClusterOptions options,
        DiscoveredCluster cluster,
        ProgramEnvironment environment,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        var gaps = new List<string>();
        try
        {
            var findings =
                cluster.ControlPlanes.Count == 0
                    ? []
                    : await new ToolsFetch(configuration, options, environment).RunAsync(progress, cancellationToken);
            gaps.AddRange(findings.Select(finding => $"{finding.Subject}: {finding.Message}; {finding.Hint}."));
        }
        catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
        {
            gaps.Add($"The programs for proofs: {exception.Message}; {exception.Hint}.");
        }

        var programs = await new RequiredPrograms(configuration, options, environment).FindAsync(cancellationToken);
        return (
            programs,
            [
                .. gaps,
                .. programs
                    .Where(program => program.Path is null)
                    .Select(program => $"{program.Name} on this machine, for {program.Purpose}: {program.Hint}."),
            ]
        );
    }
}
