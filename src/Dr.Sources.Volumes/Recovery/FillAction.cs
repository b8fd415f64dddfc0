using System.Collections.Concurrent;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Restores the volumes that need a helper pod, a few at a time.</summary>
internal sealed class FillAction(VolumeTools tools, RestoreSource.FromPoint source, TargetApi api) : IStepAction
{
    private const int VolumesAtOnce = 4;

    public string Name => VolumesSteps.Fill;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var (plan, volumes) = (context.Plan, context.Plan.RequiredVolumes);
        using var client = await api.ConnectAsync(cancellationToken);
        var nodes = new FillNodes(
            tools,
            plan.Inventory,
            await LocalRestic.OpenAsync(tools, source, cancellationToken),
            await ClusterStorage.ReadAsync(client, needsNodes: true, cancellationToken),
            cancellationToken
        );
        var (filled, findings) = (new ConcurrentBag<FilledVolume>(), new ConcurrentBag<Finding>());

        // If a driver does not run, each of its volumes would wait in turn.
        var stalled = new ConcurrentDictionary<string, DrException>();
        await Parallel.ForEachAsync(
            volumes.Fills.Where(fill =>
                !volumes.IsRebuild || context.Facts<BlockedClaims>(VolumesSteps.Block).Claims.Contains(fill.Claim)
            ),
            new ParallelOptions { MaxDegreeOfParallelism = VolumesAtOnce, CancellationToken = cancellationToken },
            async (fill, stop) =>
            {
                var storageClass = FillPlanner.ClassOf(fill.Snapshot);
                try
                {
                    filled.Add(
                        stalled.TryGetValue(storageClass, out var cause)
                            ? throw new DrException(
                                ErrorCode.Failed,
                                $"was not tried, because the cluster did not mount another volume of {storageClass}",
                                cause.Hint
                            )
                            : await new ClaimFill(client, context, fill).RunAsync(nodes, stop)
                    );
                }
                // The run continues unless it would write the workloads. In a rebuild, they wait for a claim that has no volume.
                catch (DrException exception) when (plan.Claims is null)
                {
                    if (
                        exception.InnerException is TimeoutException
                        && !volumes.Fills.Any(other =>
                            FillPlanner.ClassOf(other.Snapshot) == storageClass
                            && filled.Any(done => done.Claim == other.Claim)
                        )
                    )
                    {
                        stalled[storageClass] = exception;
                    }

                    findings.Add(Failed(plan, fill, exception));
                }
            }
        );
        return StepOutcome.With(
            $"{HumanText.Count(filled.Count(volume => !volume.IsKept), "volume")} filled and checked",
            new FilledVolumes([.. filled]),
            [.. findings]
        );
    }

    private static Finding Failed(RestorePlan plan, VolumeFill fill, DrException error) =>
        new(
            Severity.Critical,
            Codes.Volumes.RestoreFailed,
            fill.Snapshot.Name,
            error.Message,
            $"{error.Hint}; then run `dr-restore resume {plan.Run}`"
        );
}

internal sealed record FilledVolumes(IReadOnlyList<FilledVolume> Volumes);
