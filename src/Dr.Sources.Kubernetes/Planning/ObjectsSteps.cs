using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery;

namespace Dr.Sources.Kubernetes.Planning;

/// <summary>The steps of an object restore. Action names match those of the providers.</summary>
public static class ObjectsSteps
{
    public const string Preflight = "objects/preflight";
    public const string KeepVolumes = "objects/keep-volumes";
    public const string Stage = "objects/stage";
    public const string Rehearse = "objects/rehearse";
    public const string Secrets = "objects/secrets";
    public const string Types = "objects/crds";
    public const string Claims = "objects/claims";
    public const string Load = "objects/load";
    public const string Verify = "objects/verify";
    public const string Release = "objects/release";
    public const string Workloads = "objects/workloads";
    public const string Wait = "objects/wait";

    /// <summary>The field manager that the server records for restored objects.</summary>
    public const string FieldManager = ApiWrite.FieldManager;

    internal const string ReadOnly = "nothing: it only reads";

    // It must see the pods before any files are replaced.
    private static readonly RestoreStep s_workloads = new RestoreStep(
        Workloads,
        "list the workloads to wait for",
        [Rehearse],
        ReadOnly
    ).BeforeBarriers(PlanBarrier.Staged);

    /// <param name="claims">Null unless their files must be in place before their pods are written.</param>
    internal static IReadOnlyList<RestoreStep> For(
        ObjectsInventory inventory,
        ObjectsRestorePlan plan,
        IReadOnlyList<PlannedClaim>? claims = null
    )
    {
        var hasClaims = claims is not null;
        var mayHold = claims?.Any(claim => claim.Binding != ClaimBinding.Exists) == true;
        var undo =
            $"delete the objects with field manager {FieldManager} (kubectl get -o yaml --show-managed-fields) that this run has created, apart from namespaces, claims and their owners";
        var looking = Preparing(inventory, plan, claims);
        RestoreStep[] secrets = inventory.WithSecrets
            ?
            [
                new RestoreStep(
                    Secrets,
                    "copy Secrets from the etcd snapshot, through a sandbox",
                    [Rehearse],
                    undo
                ).AfterBarriers(PlanBarrier.Claimed),
            ]
            : [];
        return inventory.Rehearse == RehearsalMode.Only
            ? looking
            :
            [
                .. looking,
                .. inventory.Wait is null ? [] : new[] { s_workloads },
                .. secrets,
                new RestoreStep(
                    Types,
                    "write custom resource definitions and await them",
                    [secrets is [] ? Rehearse : Secrets],
                    undo
                ).AfterBarriers(PlanBarrier.Claimed),
                .. mayHold ? new[] { Holding(undo) } : [],
                new RestoreStep(Load, "write the objects in dependency order", [mayHold ? Claims : Types], undo)
                    .AfterBarriers(hasClaims ? [PlanBarrier.StateRestored] : [])
                    .BeforeBarriers(PlanBarrier.ObjectsWritten),
                new(Verify, "read every object back and compare it", [Load], ReadOnly),
                new RestoreStep(
                    Release,
                    inventory.Release ? "release held objects" : "list held objects",
                    inventory.Wait is null ? [Verify] : [Verify, Workloads],
                    "scale to 0 and suspend what it names"
                ).BeforeBarriers(PlanBarrier.Finished),
                .. inventory.Wait is { } limit ? new[] { Waiting(limit) } : [],
            ];
    }

    private static List<RestoreStep> Preparing(
        ObjectsInventory inventory,
        ObjectsRestorePlan plan,
        IReadOnlyList<PlannedClaim>? claims
    )
    {
        List<RestoreStep> steps = [new(Preflight, $"run preflight checks on {plan.Target.Server}", [], ReadOnly)];
        if (claims?.Any(claim => claim.Terminating is not null) == true)
        {
            steps.Add(
                new(
                    KeepVolumes,
                    "create the terminating claims again, with their volumes",
                    [Preflight],
                    "nothing to undo: no data is changed"
                )
            );
        }

        return
        [
            .. steps,
            new RestoreStep(
                Stage,
                "unpack the objects, check each, choose and order them",
                [steps[^1].Id],
                "remove the run's folder"
            ).AfterBarriers(PlanBarrier.Isolated),
            new RestoreStep(
                Rehearse,
                $"try with dryRun=All: {Words(inventory.Rehearse)}",
                [Stage],
                ReadOnly
            ).BeforeBarriers(claims is not null ? [PlanBarrier.Staged] : []),
        ];
    }

    private static RestoreStep Holding(string undo) =>
        new RestoreStep(Claims, "write the claims that wait for their files", [Types], undo)
            .AfterBarriers(PlanBarrier.Staged)
            .BeforeBarriers(PlanBarrier.ClaimsHeld);

    // The hosts are released meanwhile, so an interrupted wait blocks no other run.
    internal static RestoreStep Waiting(TimeSpan limit) =>
        new RestoreStep(
            Wait,
            limit == TimeSpan.Zero
                ? "skip the wait for the workloads"
                : $"wait up to {HumanText.Duration(limit)} for the workloads to become ready",
            [Release],
            ReadOnly
        )
            .AfterBarriers(PlanBarrier.Finished)
            .BeforeBarriers(PlanBarrier.WorkloadsAwaited);

    private static string Words(RehearsalMode mode) =>
        mode switch
        {
            RehearsalMode.None => "nothing, as the inventory says",
            RehearsalMode.Sample => "some objects of each type",
            RehearsalMode.All => "every object, and write only if all pass",
            _ => "every object; this run writes nothing",
        };
}
