using Dr.Drills;
using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Proofs;
using Dr.Runs;

namespace Dr.Application.Drills;

/// <summary>Where a drill restores.</summary>
public interface IDrillTrial
{
    DrillPlace Place { get; }

    /// <summary>The machine names; empty if only this machine is used.</summary>
    IReadOnlyList<string> Machines { get; }

    /// <exception cref="DrException">The result is inconclusive.</exception>
    Task<TrialReport> RunAsync(
        RestoreSource.FromPoint source,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    );
}
