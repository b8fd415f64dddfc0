using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Compares the selected objects with a running cluster: what it lacks, what collides, and which volume each claim gets.</summary>
/// <param name="decoded">Null unless the request was resolved.</param>
internal sealed class TargetComparison(
    ApiClient client,
    RestoreSource source,
    TargetSurvey target,
    SelectedObjects selected,
    DecodedObjects? decoded
)
{
    private NewPlacement _placement = NewPlacement.None;

    /// <inheritdoc cref="Collisions.Leaving"/>
    public IReadOnlyList<ObjectName> Leaving { get; init; } = [];

    /// <summary>A row for each object that the selection needs, and that cannot be created.</summary>
    public IReadOnlyList<RestoreItem> Lacking { get; init; } = [];

    public List<Finding> Notices { get; } = [];

    /// <summary>Never shortened, because each has the command for one workload.</summary>
    public IReadOnlyList<Finding> OfClones { get; private set; } = [];

    /// <summary>In another cluster, chooses nodes and storage classes for those that it lacks. Call it first.</summary>
    public async Task<(RestorePlan, ObjectsInventory)> PlaceAsync(
        RestorePlan plan,
        ObjectsInventory inventory,
        CancellationToken cancellationToken
    )
    {
        if (!inventory.IsElsewhere)
        {
            return (plan, inventory);
        }

        _placement = await NewPlacement.ChooseAsync(client, inventory, selected, cancellationToken);
        var shared = SharedTargets.Of(selected.All.ConvertAll(item => new ServedObject(item.Captured, item.Content!)));
        return (
            plan.With([.. shared], []) with
            {
                NodeNames = _placement.Nodes.Count == 0 ? null : _placement.Nodes,
            },
            inventory with
            {
                StorageClasses = inventory.StorageClasses.Concat(_placement.Classes).ToDictionary(),
            }
        );
    }

    public async Task<(SelectionPlan, IReadOnlyList<PlannedClaim>)> RunAsync(
        ObjectsInventory inventory,
        SelectionPlan selection,
        CancellationToken cancellationToken
    )
    {
        var (types, isSameCluster) = await target.ReadAsync(cancellationToken);
        if (inventory.Kind.ExaminesTarget)
        {
            selection = await target.AddMissingAsync(inventory, decoded, selected.All, selection, cancellationToken);
            var claimsLeftOut = await ClaimsLeftOut.FindAsync(
                client,
                inventory,
                selected,
                source.CapturedAt,
                cancellationToken
            );
            if (claimsLeftOut.Concat(Lacking).ToList() is [_, ..] rows)
            {
                selection = selection with { Later = [.. selection.Later ?? [], .. rows] };
            }

            Notices.AddRange(target.Findings);
            Notices.AddRange(isSameCluster ? [] : [OtherCluster(client)]);
            Notices.AddRange(
                selection.Missing is [] && inventory is { Existing: ExistingMode.Keep, Volumes: VolumeMode.Keep }
                    ? [NothingMissing()]
                    : []
            );
        }

        var collisions = new Collisions(client, types, inventory, isSameCluster) { Leaving = Leaving };
        selection = await collisions.AddAsync(selection, selected.All, cancellationToken);
        Notices.AddRange(collisions.Findings);
        if (inventory.Clones is not null)
        {
            var clones = new CloneSurvey(client, inventory, selected);
            selection = await clones.AddAsync(selection, cancellationToken);
            OfClones = clones.Findings;
        }

        var claims = await PlanClaimsAsync(inventory, selection, cancellationToken);
        return (
            selection with
            {
                Objects = selection.Objects - selection.Colliding.Count,
                Missing = selection.Missing?.Except(selection.Colliding).ToList(),
            },
            claims
        );
    }

    public static Finding OtherCluster(ApiClient client) =>
        new(
            Severity.Notice,
            Codes.Objects.OtherTarget,
            ClusterErrorMap.Name(client.Server),
            "is NOT the cluster that was captured",
            "if that is not intended, choose the cluster with --context or --kubeconfig"
        );

    private static Finding NothingMissing() =>
        new(
            Severity.Notice,
            Codes.Objects.NothingMissing,
            RestoreParts.Objects,
            "all selected objects of this state exist, so none is created",
            "to get deleted objects back, add --before-deletion, or --at with a time from `dr-restore history`"
        );

    private async Task<IReadOnlyList<PlannedClaim>> PlanClaimsAsync(
        ObjectsInventory inventory,
        SelectionPlan selection,
        CancellationToken cancellationToken
    )
    {
        var (types, isSameCluster) = await target.ReadAsync(cancellationToken);
        var planner = new ClaimPlanner(
            client,
            inventory,
            selected.Volumes,
            isSameCluster,
            source.Origin.At ?? source.CapturedAt
        )
        {
            Placement = _placement,
        };
        var claims = new List<PlannedClaim>();
        foreach (var claim in selected.All.Where(item => item.Name.Type == ApiTypes.Claims))
        {
            var planned = await planner.PlanAsync(claim, cancellationToken);
            claims.Add(selected.ClaimUsers.AddTo(planned, claim, name => selection.Writes(name, inventory)));
        }

        var created = claims
            .Where(claim => claim.Template is not null)
            .Select(claim => selected.Volumes[claim.Template!]);
        var written = selected.All.Select(item => item.Content).OfType<JsonObject>().Concat(created);
        Notices.AddRange(_placement.Describe(written.SelectMany(NodeNames.In)));
        return decoded is not null && inventory.NamespaceMapping is null
            ? await HalfPlans.AddSecretsAsync(new(client, types), decoded, inventory, claims, cancellationToken)
            : claims;
    }
}
