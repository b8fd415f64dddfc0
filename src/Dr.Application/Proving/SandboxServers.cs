using Dr.Application.Configuration;
using Dr.Errors;
using Dr.EtcdObjects.Sandboxes;
using Dr.Infrastructure.CommandLine;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Modules.Sandboxes;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Recovery;
using Dr.Runs;

namespace Dr.Application.Proving;

/// <summary>Prepares an empty target in the sandbox for each part of a point for which this machine has the programs.</summary>
internal sealed class SandboxServers(Sandbox sandbox, ProofOptions options, ProgramEnvironment environment)
{
    private readonly ServerPrograms _programs = new(environment.Variable("PATH"));

    /// <summary>Null if it is not installed.</summary>
    public string? ApiServer => SandboxCluster.ProgramsOf(options, environment).ApiServer;

    /// <summary>Null if a required program is missing.</summary>
    public SandboxCluster? Cluster => SandboxCluster.Find(sandbox, options, environment);

    /// <returns>An inventory as an operator would write it, without the parts whose programs are missing.</returns>
    /// <exception cref="DrException">A server does not start.</exception>
    public async Task<Inventory> PrepareAsync(
        Manifest manifest,
        SkippedParts skipped,
        CancellationToken cancellationToken
    )
    {
        var inventory = new Inventory(manifest.Cluster, []);
        var context = ContextOf(manifest, skipped);
        foreach (var module in SourceModules.Of(environment).Where(module => skipped.IsTried(module.Name)))
        {
            inventory = await module.PrepareProofAsync(context, inventory, cancellationToken);
        }

        return inventory;
    }

    /// <summary>Adds the rows of the databases inside the sources. They come last, so that their checks do not count as restore time.</summary>
    public async Task<TrialReport> ProveDatabasesAsync(
        TrialReport trial,
        RestoreSource.FromPoint source,
        SkippedParts skipped,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        if (SourceModules.Of(environment).ApplicationData() is not { } data || !skipped.IsTried(data.Name))
        {
            return trial;
        }
        var failed = trial
            .Findings.Where(finding => finding.IsOfWholeApplication)
            .Select(finding => finding.Application!);
        var context = ContextOf(source.Point.Manifest, skipped);
        var (rows, findings) = await data.ProveDatabasesAsync(
            context,
            source,
            failed.ToHashSet(),
            progress,
            cancellationToken
        );
        trial = trial with
        {
            Rows = [.. trial.Rows, .. rows],
            Findings = [.. trial.Findings, .. findings],
            HasDatabaseRows = true,
        };
        return TrialVerdict.WithApplications(trial, findings);
    }

    private ProofContext ContextOf(Manifest manifest, SkippedParts skipped) =>
        new(manifest, sandbox, options, _programs, skipped, environment.Random);
}
