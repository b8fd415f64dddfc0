using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Capture;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Resolves a selection against the source and the target, for the plan. Changes nothing.</summary>
internal sealed class SelectionSurvey(RestoreSource source, ApiClient client, RestoreSetup setup)
{
    private readonly List<Finding> _notices = [];

    /// <exception cref="DrException">The object is being deleted.</exception>
    public static void RefuseTerminating(ObjectName name, JsonObject? found)
    {
        if (found.At("metadata", "deletionTimestamp") is not null)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot restore yet: {name} is still being deleted",
                $"wait until it is gone; `kubectl describe {name.Type.Name} {name.Name}{(name.Namespace is null ? "" : $" -n {name.Namespace}")}` shows what holds it"
            );
        }
    }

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
        var selected = await ReadAsync(inventory, cancellationToken);
        var obstacle = await AddSecretsAsync(inventory, selected, cancellationToken);
        if (selected.All.Count == 0 && selected.Unmatched.Count > 0)
        {
            throw obstacle is not null
            && !inventory.Select.Any(entry => entry.StartsWith("namespace/", StringComparison.Ordinal))
                ? obstacle
                : selected.Nothing(source, new ObjectNames(known));
        }

        var secrets = selected.All.FindAll(item => item.Name.Type == CoreTypes.Secrets);
        var selection = new SelectionPlan(selected.All.Count - secrets.Count)
        {
            Secrets = secrets.Count,
            SecretNamespaces = [.. secrets.Select(secret => secret.Name.Namespace!).Distinct()],
            SecretsObstacle = obstacle is null ? null : $"{obstacle.Message}; {obstacle.Hint}",
            Unmatched = selected.Unmatched,
        };
        _notices.AddRange(selected.Unmatched.Select(Unmatched));
        if (inventory is { IsTargeted: true } or { NamespaceMapping: not null } or { Volumes: VolumeMode.Fill })
        {
            (selection, var claims) = await CompareAsync(inventory, selected, selection, cancellationToken);
            plan = plan with { Claims = claims };
        }

        if (inventory.IsTargeted)
        {
            var types = selected.All.Select(item => item.Name.Type.Name).ToHashSet();
            facts = facts with { Types = [.. facts.Types.Where(type => types.Contains(type.Type))] };
            inventory = inventory with
            {
                WithSecrets =
                    secrets.Count > 0
                    || (obstacle is null && selected.RefersToSecrets && await CanReadSecretsAsync(cancellationToken)),
            };
        }

        plan = plan with
        {
            Inventory = plan.Inventory with { Objects = inventory },
            Notices = [.. plan.Notices, .. FindingList.Shorten(_notices)],
        };
        return ObjectsPlanner.Add(plan, facts, target, selection);
    }

    private async Task<SelectedObjects> ReadAsync(ObjectsInventory inventory, CancellationToken cancellationToken)
    {
        var selected = new SelectedObjects(inventory);
        using var tar =
            source is RestoreSource.FromPoint
                ? AnonymousFile.Create(setup.RunsFolder, $"objects-{Environment.ProcessId}")
                : null;
        if (source is RestoreSource.FromPoint point)
        {
            await point.CopyAsync(ObjectsFacts.Archive, tar!.Content, cancellationToken);
        }

        selected.Read(new ObjectArchive(tar?.Path ?? ((RestoreSource.FromArchive)source).Path), cancellationToken);
        return selected;
    }

    /// <returns>Why Secrets that may be selected cannot be read, if the restore is to continue without them.</returns>
    private async Task<DrException?> AddSecretsAsync(
        ObjectsInventory inventory,
        SelectedObjects selected,
        CancellationToken cancellationToken
    )
    {
        var selection = new ObjectSelection(inventory.Namespaces, inventory.Select);
        try
        {
            if (inventory.WithSecrets && selection.MayCover(CoreTypes.Secrets))
            {
                // Without their values.
                var secrets = await SnapshotSecrets.ListAsync(
                    source,
                    selection.Namespaces,
                    SecretCheck.ListOfMetadataAlone,
                    setup.Progress,
                    setup.Clock,
                    cancellationToken
                );
                secrets.ForEach(selected.AddSecret);
            }

            return null;
        }
        catch (DrException exception) when (inventory.IsTargeted && exception.Code != ErrorCode.Damaged)
        {
            return exception;
        }
    }

    // The verification reports each Secret that is needed and missing.
    private async Task<bool> CanReadSecretsAsync(CancellationToken cancellationToken)
    {
        try
        {
            await SnapshotSecrets.ListAsync(
                source,
                [],
                ApiRequest.Json,
                setup.Progress,
                setup.Clock,
                cancellationToken
            );
            return true;
        }
        catch (DrException exception) when (exception.Code != ErrorCode.Damaged)
        {
            return false;
        }
    }

    private async Task<(SelectionPlan, IReadOnlyList<PlannedClaim>)> CompareAsync(
        ObjectsInventory inventory,
        SelectedObjects selected,
        SelectionPlan selection,
        CancellationToken cancellationToken
    )
    {
        var types = await TargetCluster.TypesAsync(client, cancellationToken);
        var isSameCluster =
            RecordedObjects.StoredFacts(source)?.ClusterUid is not { } uid
            || uid == await KubeSystem.ReadUidAsync(client, cancellationToken);
        if (inventory.IsTargeted)
        {
            selection = await AddMissingAsync(selected.All, selection, types, cancellationToken);
            _notices.AddRange(isSameCluster ? [] : [OtherCluster()]);
            _notices.AddRange(
                selection.Missing is [] && inventory.Existing == ExistingMode.Keep ? [NothingMissing()] : []
            );
        }

        var collisions = new Collisions(client, types, inventory, isSameCluster);
        selection = await collisions.AddAsync(selection, selected.All, cancellationToken);
        _notices.AddRange(collisions.Findings);
        var (planner, claims) = (
            new ClaimPlanner(client, inventory, selected.Volumes, isSameCluster, source.Origin.At ?? source.CapturedAt),
            new List<PlannedClaim>()
        );
        foreach (var claim in selected.All.Where(item => item.Name.Type == CoreTypes.Claims))
        {
            claims.Add(await planner.PlanAsync(claim, cancellationToken));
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

    private async Task<SelectionPlan> AddMissingAsync(
        List<SelectedObject> objects,
        SelectionPlan selection,
        TypeMatch types,
        CancellationToken cancellationToken
    )
    {
        var names = objects.ConvertAll(item => item.Name);
        var spaces = names
            .Select(name => name.Namespace)
            .OfType<string>()
            .Distinct()
            .Select(space => new ObjectName(CoreTypes.Namespaces, null, space))
            .Except(names)
            .ToList();
        var present = new ConcurrentBag<ObjectName>();
        await Parallel.ForEachAsync(
            spaces.Concat(names),
            new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = cancellationToken },
            async (name, stop) =>
            {
                if (types.For(name) is { } served && await client.FindAsync(served, stop) is { } found)
                {
                    RefuseTerminating(name, found);
                    present.Add(name);
                }
            }
        );
        var definitions = names
            .Select(name => name.Type)
            .Distinct()
            .Where(type => !type.IsKubernetes && types.For(type) is not null)
            .Select(type => $"{CustomTypes.Definitions} {type.Name}");
        return selection with
        {
            Missing = [.. names.Except(present).Select(name => $"{name}")],
            PresentDependencies =
            [
                .. spaces.Intersect(present).Select(name => $"{name}"),
                .. definitions.Except(names.Select(name => $"{name}")),
            ],
        };
    }

    private static Finding Unmatched(string selector) =>
        new(
            Severity.Warning,
            "objects.selector-unmatched",
            selector,
            "this selector matches no object that can be restored; the other selectors do",
            "check its spelling; `dr-restore ls POINT objects` lists the objects"
        );

    private Finding OtherCluster() =>
        new(
            Severity.Notice,
            "objects.other-target",
            ClusterErrorMap.Name(client.Server),
            "is NOT the cluster that was captured",
            "if that is not intended, choose the cluster with --context or --kubeconfig"
        );

    private static Finding NothingMissing() =>
        new(
            Severity.Notice,
            "objects.nothing-missing",
            RestoreParts.Objects,
            "all selected objects of this state exist, so none is created",
            "to get deleted objects back, add --before-deletion, or --at with a time from `dr-restore history`"
        );
}
