using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Resolves a selection against the source and the target, for the plan. Changes nothing.</summary>
/// <param name="clusterUid">See <see cref="TargetSurvey.ClusterUid"/>.</param>
internal sealed class SelectionSurvey(
    RestoreSource source,
    ApiClient client,
    RestoreSetup setup,
    string? clusterUid = null
)
{
    private readonly TargetSurvey _target = new(client, source, setup.Clock) { ClusterUid = clusterUid };

    private List<RestoreItem> _lacking = [];
    private readonly List<Finding> _notices = [];

    /// <inheritdoc cref="Collisions.Leaving"/>
    public IReadOnlyList<ObjectName> Leaving { get; init; } = [];

    /// <summary>The plan with the objects in it.</summary>
    /// <exception cref="DrException">The selection matches nothing (<see cref="ErrorCode.Usage"/>), or the target is not ready for it.</exception>
    public async Task<RestorePlan> PlanAsync(
        RestorePlan plan,
        ObjectsSourceFacts facts,
        ObjectsTargetFacts target,
        CancellationToken cancellationToken
    )
    {
        var known = KnownTypes(facts);
        var inventory = plan.Inventory.RequiredObjects;
        inventory = inventory with
        {
            Select = [.. inventory.Select.Select(entry => KubectlNames.Expand(entry, known))],
        };
        inventory = await _target.WithoutPresentAsync(inventory, cancellationToken);
        var decoded = await DecodedObjects.ReadAsync(source, inventory, cancellationToken);
        (inventory, var selected) = await ReadAsync(inventory, decoded, cancellationToken);
        var obstacle = await AddSecretsAsync(inventory, decoded, selected, cancellationToken);
        if (selected.All.Count == 0 && selected.Unmatched.Count > 0)
        {
            throw obstacle is not null
            && !inventory.Select.Any(entry => entry.StartsWith("namespace/", StringComparison.Ordinal))
                ? obstacle
                : selected.Nothing(source, new ObjectNames(known));
        }

        inventory = await WithClonesAsync(inventory, selected, cancellationToken);
        var comparison = new TargetComparison(client, source, _target, selected, decoded)
        {
            Leaving = Leaving,
            Lacking = _lacking,
        };
        (plan, inventory) = await comparison.PlaceAsync(plan, inventory, cancellationToken);

        RefuseStrayType(inventory, selected);
        var selection = Summarize(inventory, selected, obstacle);
        _notices.AddRange(inventory.Resolved?.Findings ?? []);
        _notices.AddRange(selected.Unmatched.Select(Unmatched));
        if (
            inventory is { Kind.ExaminesTarget: true } or { NamespaceMapping: not null } or { Volumes: VolumeMode.Fill }
        )
        {
            (selection, var claims) = await comparison.RunAsync(inventory, selection, cancellationToken);
            plan = plan with { Claims = claims };
        }

        if (inventory.Kind.ChangesOnlySelection)
        {
            facts = OnlySelected(facts, selected, selection);
            var refersToSecrets = obstacle is null && selected.RefersToSecrets;
            var withSecrets =
                selection.Secrets > 0
                || (decoded?.Secrets.Any() ?? (refersToSecrets && await CanReadSecretsAsync(cancellationToken)));
            inventory = inventory with { WithSecrets = withSecrets };
        }

        plan = plan with
        {
            Inventory = plan.Inventory with { Objects = inventory },
            Notices =
            [
                .. plan.Notices,
                .. FindingList.Shorten([.. _notices, .. comparison.Notices]),
                .. comparison.OfClones,
            ],
        };
        return ObjectsPlanner.Add(plan, facts, target, selection);
    }

    private List<ResourceType> KnownTypes(ObjectsSourceFacts facts) =>
        source is RestoreSource.FromPoint point
            ? [.. ObjectsFacts.Of(point.Point.Manifest)!.Types.Select(type => type.ToResource())]
            : [.. facts.Types.Select(type => type.ToResource())];

    private static ObjectsSourceFacts OnlySelected(
        ObjectsSourceFacts facts,
        SelectedObjects selected,
        SelectionPlan selection
    )
    {
        var types = selected
            .All.Select(item => item.Name.Type.Name)
            .Concat(selection.Added.Select(name => name.Split(' ')[0]))
            .ToHashSet();
        return facts with { Types = [.. facts.Types.Where(type => types.Contains(type.Type))] };
    }

    private async Task<ObjectsInventory> WithClonesAsync(
        ObjectsInventory inventory,
        SelectedObjects selected,
        CancellationToken cancellationToken
    ) =>
        inventory.NamespaceMapping is { } names
            ? inventory with
            {
                Clones = await CloneSurvey.ListClonesAsync(
                    client,
                    names,
                    selected,
                    (await _target.ReadAsync(cancellationToken)).IsSameCluster,
                    cancellationToken
                ),
            }
            : inventory;

    private async Task<(ObjectsInventory, SelectedObjects)> ReadAsync(
        ObjectsInventory inventory,
        DecodedObjects? decoded,
        CancellationToken cancellationToken
    )
    {
        var outside = RecordedObjects.OutsideEtcd(source, inventory.Resolved);
        var isEmpty = inventory.Resolved?.Objects.Count == 0;
        using var tar =
            source is RestoreSource.FromPoint && (decoded is null || outside.Count > 0 || isEmpty)
                ? AnonymousFile.Create(setup.RunsFolder, $"objects-{Environment.ProcessId}")
                : null;
        if (tar is not null)
        {
            await ((RestoreSource.FromPoint)source).CopyAsync(ObjectsFacts.Archive, tar.Content, cancellationToken);
        }

        var archive = (tar?.Path ?? (source as RestoreSource.FromArchive)?.Path) is { } path
            ? new ObjectArchive(path)
            : null;
        var spaces = inventory
            .Select.Where(entry => entry.StartsWith("namespace/", StringComparison.Ordinal) && !entry.Contains(','))
            .Select(entry => entry.Split('/')[1]);
        if (decoded is null && inventory is { IsElsewhere: true, NamespaceMapping: null })
        {
            var (types, _) = await _target.ReadAsync(cancellationToken);
            (var entries, _lacking) = await OutsideNeeds.FindInExportAsync(
                client,
                types,
                archive!,
                spaces.ToHashSet(),
                cancellationToken
            );
            inventory = inventory with { Select = [.. inventory.Select, .. entries] };
        }

        var selected = new SelectedObjects(inventory, decoded);
        selected.Read(RecordedObjects.Read(decoded, archive, outside), cancellationToken);
        if (isEmpty)
        {
            selected.AddOthers(archive!);
        }

        return (inventory, selected);
    }

    /// <returns>Why Secrets that may be selected cannot be read, if the restore is to continue without them.</returns>
    private async Task<DrException?> AddSecretsAsync(
        ObjectsInventory inventory,
        DecodedObjects? decoded,
        SelectedObjects selected,
        CancellationToken cancellationToken
    )
    {
        if (decoded is not null)
        {
            decoded.Secrets.ToList().ForEach(secret => selected.AddSecret(secret.Content, secret.IsSelected));
            return inventory.Resolved!.SecretsObstacle is { } locked
                ? new KeyException(locked.Message, locked.Hint)
                : null;
        }

        var selection = new ObjectSelection(inventory.Namespaces, inventory.Select);
        try
        {
            if (
                inventory.WithSecrets
                && (
                    selection.MayCover(ApiTypes.Secrets)
                    || (inventory.NamespaceMapping is not null && selected.RefersToSecrets)
                )
            )
            {
                var secrets = await SnapshotSecrets.ListAsync(source, selection.Namespaces, cancellationToken);
                secrets.ForEach(secret => selected.AddSecret(secret));
            }

            return null;
        }
        catch (DrException exception) when (!inventory.Kind.RequiresSecrets && exception.Code != ErrorCode.Damaged)
        {
            return exception;
        }
    }

    // The verification reports each Secret that is needed and missing.
    private async Task<bool> CanReadSecretsAsync(CancellationToken cancellationToken)
    {
        try
        {
            await SnapshotSecrets.ListAsync(source, [], cancellationToken);
            return true;
        }
        catch (DrException exception) when (exception.Code != ErrorCode.Damaged)
        {
            return false;
        }
    }

    // The type was probably meant as a part of the name, and would replace all its objects.
    private static void RefuseStrayType(ObjectsInventory inventory, SelectedObjects selected)
    {
        var type = inventory.Select.FirstOrDefault(entry => entry.StartsWith("kind=", StringComparison.Ordinal));
        if (
            inventory is { Kind.ChangesOnlySelection: true, Existing: not ExistingMode.Keep }
            && type is not null
            && selected.Unmatched is [var name, ..]
            && name != type
        )
        {
            throw new DrException(
                ErrorCode.Usage,
                $"{name} matches no object, and {type} beside it would overwrite all objects of that type",
                "write one object as TYPE/NAMESPACE/NAME; to overwrite the whole type, name it alone"
            );
        }
    }

    private static Finding Unmatched(string selector) =>
        new(
            Severity.Warning,
            Codes.Objects.SelectorUnmatched,
            selector,
            "this selector matches no object that can be restored; the other selectors do",
            "check its spelling; `dr-restore ls POINT objects` lists the objects"
        );

    private static SelectionPlan Summarize(ObjectsInventory inventory, SelectedObjects selected, DrException? obstacle)
    {
        var secrets = selected.All.FindAll(item => item.Name.Type == ApiTypes.Secrets);
        return new SelectionPlan(selected.All.Count - secrets.Count)
        {
            Secrets = secrets.Count,
            SecretNamespaces = [.. secrets.Select(secret => secret.Name.Namespace!).Distinct()],
            SecretsObstacle = obstacle is null ? null : $"{obstacle.Message}; {obstacle.Hint}",
            Unmatched = selected.Unmatched,
            Reconcilers = inventory.Kind.ExaminesTarget ? selected.Reconcilers.All : [],
            HasExported = selected.HasExported,
        };
    }
}
