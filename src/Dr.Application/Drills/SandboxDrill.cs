using Dr.Application.Configuration;
using Dr.Application.Proving;
using Dr.Drills;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Restores;
using Dr.Proofs;
using Dr.Runs;

namespace Dr.Application.Drills;

/// <summary>A drill on this machine, run like the nightly proof.</summary>
public sealed class SandboxDrill(DrConfiguration configuration, ClusterOptions cluster, ProgramEnvironment environment)
    : IDrillTrial
{
    public DrillPlace Place => DrillPlace.Sandbox;

    public IReadOnlyList<string> Machines => [];

    public Task<TrialReport> RunAsync(
        RestoreSource.FromPoint source,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    ) => SandboxTrial.Of(cluster, configuration, environment, progress).RunAsync(source, cancellationToken);
}
