using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Resolves a selection against the source and the target, for the plan. Changes nothing.</summary>
internal sealed class SelectionSurvey(RestoreSource source, ApiClient client, RestoreSetup setup)
{
    private readonly List<Finding> _notices = [];
    private readonly TargetSurvey _target = new(client, source, setup.Clock);

    // Never shortened, because each has the command for one workload.
    private List<Finding> _ofClones = [];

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
        var known = source is RestoreSource.FromPoint point
            ? ObjectsFacts.Of(point.Point.Manifest)!.Types.Select(type => type.ToResource()).ToList()
            : [.. facts.Types.Select(type => type.ToResource())];
        var inventory = plan.Inventory.RequiredObjects;
        inventory = inventory with
        {
            Select = [.. inventory.Select.Select(entry => KubectlNames.Expand(entry, known))],
        };
        inventory = await _target.WithoutPresentAsync(inventory, cancellationToken);
        var decoded = await DecodedObjects.ReadAsync(source, inventory, cancellationToken);
        var selected = await ReadAsync(inventory, decoded, cancellationToken);
        var obstacle = await AddSecretsAsync(inventory, decoded, selected, cancellationToken);
        if (selected.All.Count == 0 && selected.Unmatched.Count > 0)
        {
            throw obstacle is not null
            && !inventory.Select.Any(entry => entry.StartsWith("namespace/", StringComparison.Ordinal))
                ? obstacle
                : selected.Nothing(source, new ObjectNames(known));
        }

        inventory = await WithClonesAsync(inventory, selected, cancellationToken);
        var selection = Summarize(inventory, selected, obstacle);
        _notices.AddRange(inventory.Resolved?.Findings ?? []);
        _notices.AddRange(selected.Unmatched.Select(Unmatched));
        if (
            inventory is { Kind.ExaminesTarget: true } or { NamespaceMapping: not null } or { Volumes: VolumeMode.Fill }
        )
        {
            (selection, var claims) = await CompareAsync(inventory, decoded, selected, selection, cancellationToken);
            plan = plan with { Claims = claims };
        }

        if (inventory.Kind.ChangesOnlySelection)
        {
            var types = selected
                .All.Select(item => item.Name.Type.Name)
                .Concat(selection.Added.Select(name => name.Split(' ')[0]))
                .ToHashSet();
            facts = facts with { Types = [.. facts.Types.Where(type => types.Contains(type.Type))] };
            inventory = inventory with
            {
                WithSecrets =
                    selection.Secrets > 0
                    || (
                        decoded?.Secrets.Any()
                        ?? (
                            obstacle is null && selected.RefersToSecrets && await CanReadSecretsAsync(cancellationToken)
                        )
                    ),
            };
        }

        plan = plan with
        {
            Inventory = plan.Inventory with { Objects = inventory },
            Notices = [.. plan.Notices, .. FindingList.Shorten(_notices), .. _ofClones],
        };
        return ObjectsPlanner.Add(plan, facts, target, selection);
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

    private async Task<SelectedObjects> ReadAsync(
        ObjectsInventory inventory,
        DecodedObjects? decoded,
        CancellationToken cancellationToken
    )
    {
        var selected = new SelectedObjects(inventory, decoded);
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
        selected.Read(RecordedObjects.Read(decoded, archive, outside), cancellationToken);
        if (isEmpty)
        {
            selected.AddOthers(archive!);
        }

        return selected;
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

    private async Task<(SelectionPlan, IReadOnlyList<PlannedClaim>)> CompareAsync(
        ObjectsInventory inventory,
        DecodedObjects? decoded,
        SelectedObjects selected,
        SelectionPlan selection,
        CancellationToken cancellationToken
    )
    {
        var (types, isSameCluster) = await _target.ReadAsync(cancellationToken);
        if (inventory.Kind.ExaminesTarget)
        {
            selection = await _target.AddMissingAsync(inventory, decoded, selected.All, selection, cancellationToken);
            if (
                await ClaimsLeftOut.FindAsync(client, inventory, selected, source.CapturedAt, cancellationToken)
                is [_, ..] rows
            )
            {
                selection = selection with { Later = [.. selection.Later ?? [], .. rows] };
            }

            _notices.AddRange(_target.Findings);
            _notices.AddRange(isSameCluster ? [] : [OtherCluster()]);
            _notices.AddRange(
                selection.Missing is [] && inventory is { Existing: ExistingMode.Keep, Volumes: VolumeMode.Keep }
                    ? [NothingMissing()]
                    : []
            );
        }

        var collisions = new Collisions(client, types, inventory, isSameCluster) { Leaving = Leaving };
        selection = await collisions.AddAsync(selection, selected.All, cancellationToken);
        _notices.AddRange(collisions.Findings);
        if (inventory.Clones is not null)
        {
            var clones = new CloneSurvey(client, inventory, selected);
            selection = await clones.AddAsync(selection, cancellationToken);
            _ofClones = clones.Findings;
        }

        var planner = new ClaimPlanner(
            client,
            inventory,
            selected.Volumes,
            isSameCluster,
            source.Origin.At ?? source.CapturedAt
        );
        var claims = new List<PlannedClaim>();
        foreach (var claim in selected.All.Where(item => item.Name.Type == ApiTypes.Claims))
        {
            var planned = await planner.PlanAsync(claim, cancellationToken);
            claims.Add(selected.ClaimUsers.AddTo(planned, claim, name => selection.Writes(name, inventory)));
        }

        return (
            selection with
            {
                Objects = selection.Objects - selection.Colliding.Count,
                Missing = selection.Missing?.Except(selection.Colliding).ToList(),
            },
            claims
        );
    }

    private static Finding Unmatched(string selector) =>
        new(
            Severity.Warning,
            Codes.Objects.SelectorUnmatched,
            selector,
            "this selector matches no object that can be restored; the other selectors do",
            "check its spelling; `dr-restore ls POINT objects` lists the objects"
        );

    private Finding OtherCluster() =>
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
