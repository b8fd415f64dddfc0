using Dr.Application.Configuration;
using Dr.Errors;
using Dr.EtcdObjects.Comparison;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Modules.Sandboxes;
using Dr.Modules.Topology;
using Dr.Proofs;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.Etcd.Planning;
using Dr.Stores;

namespace Dr.Application.Proving;

/// <summary>
/// Restores a whole point on this machine with the plan that an operator runs, compares the result, and removes everything. Parts that
/// this machine cannot test are always reported.
/// </summary>
/// <param name="folder">The folder of the sandbox.</param>
/// <param name="reading">The rate limit for reading the point. The deadline is extended accordingly.</param>
public sealed class SandboxTrial(
    ProofOptions options,
    string folder,
    ProgramEnvironment environment,
    IProgress<RunEvent> progress,
    BandwidthLimiter? reading = null
)
{
    private readonly TimeProvider _clock = environment.Clock;

    /// <summary>A trial as configured for a cluster in <c>dr.yaml</c>.</summary>
    public static SandboxTrial Of(
        ClusterOptions cluster,
        DrConfiguration configuration,
        ProgramEnvironment environment,
        IProgress<RunEvent> progress
    ) =>
        new(
            cluster.Proof with
            {
                Bandwidth = configuration.Store.Limits is null ? null : configuration.Store.Bandwidth,
            },
            PointProof.FolderOf(configuration, cluster),
            environment,
            progress,
            configuration.Store.Limits?.Downloads
        );

    /// <exception cref="LeaseHeldException">Another proof is running in the folder.</exception>
    /// <exception cref="DrException">The result is inconclusive: a full disk, a timeout, or a server that does not start.</exception>
    public async Task<TrialReport> RunAsync(RestoreSource.FromPoint source, CancellationToken cancellationToken)
    {
        var id = source.Point.Id;
        var deadline = options.Deadline + (reading?.TimeOf(source.Point.StoredSize) ?? TimeSpan.Zero);
        using var late = new CancellationTokenSource(deadline, _clock);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
        try
        {
            await using var sandbox = await Sandbox.OpenAsync(folder, _clock);
            SandboxFreeSpace.RefuseTooLittle(folder, source.Point.Manifest);
            return await TryAsync(sandbox, source, stop.Token);
        }
        catch (Exception exception) when (cancellationToken.IsCancellationRequested && exception is not HostException)
        {
            throw new OperationCanceledException($"the proof of {id} was cancelled", exception, cancellationToken);
        }
        catch (Exception exception) when (late.IsCancellationRequested)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"the proof of {id} did not end within {HumanText.Duration(deadline)}: {exception.Message}",
                "check the load on this machine, or increase clusters[].proof.deadline in dr.yaml",
                exception
            );
        }
    }

    private async Task<TrialReport> TryAsync(
        Sandbox sandbox,
        RestoreSource.FromPoint source,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await RestoreAsync(sandbox, source, cancellationToken);
        }
        catch (DrException exception) when (SandboxFreeSpace.IsFull(folder))
        {
            throw SandboxFreeSpace.RanFull(folder, exception);
        }
        catch (DrException exception) when (exception.Code == ErrorCode.Damaged)
        {
            return TrialVerdict.Damaged(source.Point.Id, exception);
        }
        catch (DrException exception)
            when (exception.InnerException is DrException or IOException or UnauthorizedAccessException)
        {
            // A step's hint says how to resume its run, but this run has been deleted.
            var hint = (exception.InnerException as DrException)?.Hint;
            throw exception.WithHint(hint ?? "check disk and permissions, then prove the point again");
        }
    }

    private async Task<TrialReport> RestoreAsync(
        Sandbox sandbox,
        RestoreSource.FromPoint source,
        CancellationToken cancellationToken
    )
    {
        var manifest = source.Point.Manifest;
        var catalog = SourceModules.PartsOf(environment);
        var skipped = new SkippedParts(
            catalog.DefinitionsIn(manifest),
            options,
            TrialVerdict.DataParts(manifest, SourceModules.Of(environment))
        );
        var servers = new SandboxServers(sandbox, options, environment);
        var restoring = new SandboxRestore(sandbox, environment, progress);
        var objects = new SandboxObjects(sandbox, servers, restoring, skipped, progress);
        var inventory = await progress.StepAsync(
            "proof/prepare",
            "start empty servers in a sandbox",
            () => servers.PrepareAsync(manifest, skipped, cancellationToken),
            prepared => Describe(catalog.PlacedIn(prepared))
        );
        // If no part has a target, nothing has failed, and a retry would not help.
        var trial =
            catalog.PlacedIn(inventory).Count > 0
                ? await CompareAsync(sandbox, source, inventory, restoring, objects, cancellationToken)
                : TrialVerdict.WithoutRestore(
                    manifest,
                    await objects.AskAsync(source, inventory, SnapshotHistory.None, cancellationToken),
                    SourceModules.Of(environment)
                );
        if (trial.Passed is not false)
        {
            trial = await servers.ProveDatabasesAsync(trial, source, skipped, progress, cancellationToken);
        }

        var hasFailed = trial.Passed is false || trial.Findings.Any(finding => finding.IsOfWholeApplication);
        return hasFailed && SandboxFreeSpace.IsFull(folder)
            ? throw SandboxFreeSpace.RanFull(folder)
            : trial with
            {
                NotCovered = skipped.All,
                Rows =
                [
                    .. trial.Rows.Select(row =>
                        row with
                        {
                            Text = skipped.All.FirstOrDefault(part => part.What == row.Source)?.Why ?? row.Text,
                        }
                    ),
                ],
                Findings = [.. trial.Findings, .. skipped.Findings],
            };
    }

    private async Task<TrialReport> CompareAsync(
        Sandbox sandbox,
        RestoreSource.FromPoint source,
        Inventory inventory,
        SandboxRestore restoring,
        SandboxObjects objects,
        CancellationToken cancellationToken
    )
    {
        var keyspace = new RecordedKeyspace(source.Reader, sandbox.Folder, progress);
        var recorded = inventory.Etcd is null ? [] : await keyspace.CompareAsync(source.Point, cancellationToken);
        foreach (var module in SourceModules.Of(environment))
        {
            recorded = [.. recorded, .. await module.CheckCompleteAsync(source, sandbox.Folder, cancellationToken)];
        }

        var (plan, report) = await restoring.RunAsync(inventory, source, cancellationToken);
        var asked = await objects.AskAsync(source, inventory, keyspace.History, cancellationToken);
        return TrialVerdict.Evaluate(
            source.Point.Manifest,
            plan,
            report,
            asked?.Covered,
            [.. recorded, .. asked?.Findings ?? []],
            SourceModules.Of(environment),
            asked?.State ?? SourceProofState.NotTried
        );
    }

    private static string Describe(IReadOnlyList<string> placed) =>
        placed.Count == 0 ? "no servers started" : $"ready for {string.Join(" and ", placed)}";
}
