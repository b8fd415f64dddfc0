using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Sources.Kubernetes.Rollbacks;

namespace Dr.Sources.Kubernetes.DataOnly;

/// <summary>Plans what happens to the objects of an application that gets only its data: a stop, new passwords, and a start.</summary>
internal sealed class DataPlanner(ApiClient client, RestoreSource source)
{
    /// <exception cref="DrException">The application is not installed, or the run could not finish.</exception>
    public async Task<RestorePlan> PlanAsync(RestorePlan plan, CancellationToken cancellationToken)
    {
        var request = plan.Inventory.Rollback!;
        var inventory = plan.Inventory.RequiredObjects;
        var types = await TargetCluster.DiscoverAsync(client, cancellationToken);
        var live = (await ApplicationStates.ReadAsync(client, types, plan.Inventory, source, cancellationToken)).Listed;
        var stored = await ReadStoredAsync(request, inventory, cancellationToken);
        var claims = await ListClaimsAsync(request, live, stored, cancellationToken);
        RequirePartners(request, claims, inventory.NamedState);

        var obstacles = new Obstacles(request);
        var matched = request.Data! with
        {
            Claims = [.. request.Data.Claims.Intersect(claims.Select(claim => claim.Name))],
        };
        var secrets = new SecretChoice(request with { Data = matched }, [.. live.Where(IsOwn)], stored, obstacles)
        {
            State = $"--from {source.Origin.Point}",
        }.Run();
        obstacles.ThrowIfAny();
        inventory = inventory with
        {
            DataKeys = secrets.Keys,
            Resolved = OnlySecrets(inventory.Resolved, secrets.Keys),
        };
        plan = plan with { Inventory = plan.Inventory with { Objects = inventory }, Claims = claims, LaterClaims = [] };

        var states = await ApplicationStates.ReadAsync(client, types, plan.Inventory, source, cancellationToken);
        var survey = new RollbackSurvey(client, types, states, plan);
        var changes = await survey.RunAsync(source, cancellationToken);
        changes = changes with { Doubts = [.. changes.Doubts, .. secrets.Rows] };
        Decision[] decisions =
        [
            new("to get its DATA", $"{request}", "its workloads, settings and Helm records stay as they are"),
            .. RollbackDecisions.Listing("to STOP", "workload", changes.Stopped),
            .. RollbackDecisions.Listing("to delete and create again", "object", changes.Recreated),
            .. secrets.Decisions,
            .. inventory.IsElsewhere
                ? SharedTargets.Of([.. live.Select(item => states.Wanted.GetValueOrDefault(item.Key, item))])
                : [],
        ];
        var target = new ObjectsTargetFacts(ClusterErrorMap.Name(client.Server), client.Capabilities.Text);
        return changes.AddTo(plan).With(decisions, StepsOf(plan)) with
        {
            Objects = new(RecordedObjects.Facts(source) with { Types = [] }, target) { Selection = new(0) },
            Notices =
            [
                .. plan.Notices,
                .. inventory.IsElsewhere ? [TargetComparison.OtherCluster(client)] : Array.Empty<Finding>(),
                .. RollbackDecisions.LostScratch(states),
                .. secrets.Notices,
                .. survey.Deployers,
            ],
        };

        bool IsOwn(ServedObject item) => item.Name.Namespace == request.Namespace;
    }

    private static ResolvedObjects? OnlySecrets(
        ResolvedObjects? resolved,
        Dictionary<string, IReadOnlyList<string>> keys
    ) =>
        resolved is null
            ? null
            : new([
                .. resolved.Objects.Where(item =>
                    item.Role == ObjectRole.Selected
                    && item.Version.ToName().Type == ApiTypes.Secrets
                    && keys.ContainsKey(item.Version.Name)
                ),
            ]);

    private static void RequirePartners(Rollback request, List<PlannedClaim> claims, string? state)
    {
        var stored = request.Data!.Claims;
        if (stored.Count == 0)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot {request.Action}: the chosen state has no files of it",
                $"`dr-restore status -n {request.Namespace}` lists its backups"
            );
        }

        if (!claims.Exists(claim => stored.Contains(claim.Name)))
        {
            throw claims.Count == 0
                ? Obstacles.Refusal(
                    request,
                    "it has no claim in this cluster",
                    $"install it first; or restore it with its objects: `{Rollback.Command(request.Namespace, state, request.Options.Except(["--suspended"]))}`"
                )
                : Obstacles.Refusal(
                    request,
                    $"its claims are {string.Join(", ", claims.Select(claim => claim.Name))}, but the stored files are those of {string.Join(", ", stored)}",
                    "install it under the release name that it had, because claims are matched by name"
                );
        }
    }

    private static List<RestoreStep> StepsOf(RestorePlan plan)
    {
        var undo = $"run `{plan.Inventory.Rollback!.UndoOf(plan.Run)}`";
        var wait = ObjectsSteps.Waiting(plan.Inventory.RequiredObjects.Wait!.Value) with
        {
            After = [ObjectsSteps.Load],
        };
        return
        [
            new RestoreStep(
                ObjectsSteps.Workloads,
                "list the workloads to wait for",
                [],
                ObjectsSteps.ReadOnly
            ).BeforeBarriers(PlanBarrier.Staged),
            .. RollbackSteps.Stopping(undo),
            new RestoreStep(
                ObjectsSteps.Secrets,
                "write the values that belong to the data into its Secrets",
                [RollbackSteps.Stop],
                undo
            ).AfterBarriers(PlanBarrier.PresentStored, PlanBarrier.StateRestored),
            new RestoreStep(ObjectsSteps.Load, "start the workloads", [ObjectsSteps.Secrets], undo).BeforeBarriers(
                PlanBarrier.ObjectsWritten,
                PlanBarrier.Finished
            ),
            wait,
            new(
                ObjectsSteps.Verify,
                "check that the Secrets still have those values",
                [wait.Id],
                ObjectsSteps.ReadOnly
            ),
        ];
    }

    /// <returns>Null if the point has no etcd, and therefore no Secrets.</returns>
    private async Task<List<ServedObject>?> ReadStoredAsync(
        Rollback request,
        ObjectsInventory inventory,
        CancellationToken cancellationToken
    )
    {
        if (inventory.Resolved is null && !source.Holds.Contains(RestoreParts.Etcd))
        {
            return null;
        }

        var obstacle =
            inventory.Resolved is not null ? inventory.Resolved.SecretsObstacle
            : ((RestoreSource.FromPoint)source).Sandbox!.FindObstacle(RestoreParts.Objects) is { } cause
                ? new(cause.Message, cause.Hint)
            : new Obstacle("etcd's data cannot be decoded on this machine", "run `dr-service tools`");
        if (obstacle is not null)
        {
            throw Obstacles.Refusal(request, $"its stored Secrets cannot be read: {obstacle.Message}", obstacle.Hint);
        }

        var decoded = await DecodedObjects.ReadAsync(source, inventory, cancellationToken);
        return
        [
            .. inventory
                .Resolved!.Objects.Select(item => item.Version.ToName())
                .Where(name => name.Namespace == request.Namespace || name.Type == ApiTypes.Volumes)
                .Select(name => new ServedObject(name, decoded!.Find(name)!)),
        ];
    }

    private async Task<List<PlannedClaim>> ListClaimsAsync(
        Rollback request,
        IEnumerable<ServedObject> live,
        List<ServedObject>? stored,
        CancellationToken cancellationToken
    )
    {
        var claims = new List<PlannedClaim>();
        foreach (
            var (name, content) in live.Where(item =>
                item.Name.Type == ApiTypes.Claims && item.Name.Namespace == request.Namespace
            )
        )
        {
            await Terminations.RefuseAsync(client, name, content, cancellationToken);
            if (HeldClaims.IsHeld(content))
            {
                throw Obstacles.Refusal(
                    request,
                    $"{name} waits for the files of another restore",
                    $"finish that with `dr-restore resume {content.Annotation(HeldClaims.HeldBy)}`"
                );
            }

            var (path, volume) = ($"{name.Namespace}/{name.Name}", content.TextAt("spec", "volumeName"));
            var former = stored?.Find(item => item.Name == name)?.Content.TextAt("spec", "volumeName");
            claims.Add(
                new(path, path, ClaimBinding.Exists, volume)
                {
                    Content = volume is null
                        ? null
                        : await SurvivingVolumes.FindAsync(client, volume, cancellationToken),
                    OldVolume = stored
                        ?.Find(item => item.Name.Type == ApiTypes.Volumes && item.Name.Name == former)
                        ?.Content,
                }
            );
        }

        return claims;
    }
}
