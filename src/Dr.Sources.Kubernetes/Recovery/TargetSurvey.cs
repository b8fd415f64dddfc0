using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Finds out for a plan which objects the target has. Reads each once, and changes nothing.</summary>
internal sealed class TargetSurvey(ApiClient client, RestoreSource source, TimeProvider clock)
{
    private const int AtOnce = 16;

    private readonly ConcurrentDictionary<string, JsonObject?> _found = new();
    private (TypeMatch, bool)? _cluster;

    public List<Finding> Findings { get; } = [];

    /// <summary>The cluster that the objects are from; null for that of the point.</summary>
    public string? ClusterUid { get; init; }

    public async Task<(TypeMatch Types, bool IsSameCluster)> ReadAsync(CancellationToken cancellationToken) =>
        _cluster ??= (
            await TargetCluster.DiscoverAsync(client, cancellationToken),
            (ClusterUid ?? RecordedObjects.StoredFacts(source)?.ClusterUid) is not { } uid
                || uid == await KubeSystem.ReadUidAsync(client, cancellationToken)
        );

    /// <summary>Removes from a resolved request the losses that no longer apply, and the cluster-scoped objects that no missing object needs.</summary>
    public async Task<ObjectsInventory> WithoutPresentAsync(
        ObjectsInventory inventory,
        CancellationToken cancellationToken
    )
    {
        if (inventory.Resolved is not { } resolved)
        {
            return inventory;
        }

        var (_, isSameCluster) = await ReadAsync(cancellationToken);
        var needing = resolved.Objects.SelectMany(item => item.NeededBy ?? []).ToHashSet();
        var asked = resolved.Objects.Where(item =>
            item.Role == ObjectRole.Needed || needing.Contains(item.Version.Key)
        );
        await FindAsync(
            asked
                .Select(item => item.Version)
                .Concat(resolved.Losses.Select(loss => loss.Version))
                .Select(version => version.ToName()),
            cancellationToken
        );
        var kept = new List<ResolvedObject>();
        var missing = new HashSet<string>();
        var lacking = new List<LostObject>();
        foreach (var item in resolved.Objects)
        {
            var isMissing = Found(item.Version.ToName()) is null;

            // A StatefulSet that still exists may have lost a claim, and would replace it with an empty one.
            var isNeeded = item.Version.ToName().Type == ApiTypes.Claims || missing.Overlaps(item.NeededBy ?? []);
            if (
                item.NeededBy is not null
                && isMissing
                && !isSameCluster
                && !OutsideNeeds.IsPortable(item.Version.ToName())
            )
            {
                lacking.AddRange(OutsideNeeds.LossesOf(item.Version));
            }
            else if (item.NeededBy is null || (isMissing && (isSameCluster ? isNeeded : inventory.IsElsewhere)))
            {
                kept.Add(item);
                missing.UnionWith(isMissing ? [item.Version.Key] : []);
            }
        }

        var replaced = isSameCluster ? FindReplacedClaims(resolved) : [];
        var restored = kept.Select(item => item.Version.Key).ToHashSet();
        var losses = resolved.Losses.Where(loss =>
            loss.Kind == LossKind.Unreadable
            || (
                isSameCluster
                && !(loss.Kind == LossKind.Missing && restored.Contains(loss.Version.Key))
                && StillApplies(loss)
            )
        );
        return inventory with
        {
            Resolved = resolved with { Objects = kept, Losses = [.. losses, .. replaced, .. lacking] },
        };
    }

    /// <param name="decoded">Null unless the request was resolved.</param>
    /// <exception cref="DrException">One of the objects, or its namespace, is being deleted.</exception>
    public async Task<SelectionPlan> AddMissingAsync(
        ObjectsInventory inventory,
        DecodedObjects? decoded,
        List<SelectedObject> objects,
        SelectionPlan selection,
        CancellationToken cancellationToken
    )
    {
        var (types, _) = await ReadAsync(cancellationToken);
        var names = objects.ConvertAll(item => item.Name);
        var spaces = names
            .Select(name => name.Namespace)
            .OfType<string>()
            .Distinct()
            .Select(space => new ObjectName(ApiTypes.Namespaces, null, space))
            .Except(names)
            .ToList();
        await FindAsync(spaces.Concat(names), cancellationToken);

        await CheckTerminatingAsync([.. spaces, .. names], cancellationToken);

        if (decoded is not null && inventory is { Existing: ExistingMode.Replace, NamespaceMapping: null })
        {
            Findings.AddRange(names.Select(name => Discarded(name, decoded.Find(name))).OfType<Finding>());
        }

        if (decoded is not null && inventory.NamespaceMapping is null)
        {
            Findings.AddRange(
                await new NewerReleases(client, inventory.NamedState) { IsElsewhere = inventory.IsElsewhere }.FindAsync(
                    decoded,
                    cancellationToken
                )
            );
        }

        var definitions = names
            .Select(name => name.Type)
            .Where(type => !type.IsKubernetes)
            .DistinctBy(type => type.Name)
            .ExceptBy(names.Select(name => $"{name}"), DefinitionOf)
            .ToLookup(type => types.For(type) is not null, DefinitionOf);
        var missing = names
            .Where(name => Found(name) is null || Terminations.IsTerminating(Found(name)))
            .Select(name => $"{name}")
            .ToList();
        Findings.AddRange(inventory.IsElsewhere ? definitions[false].Select(OutsideNeeds.WithoutController) : []);
        var related = inventory.Resolved?.Objects.Where(item => item.Role is ObjectRole.Related or ObjectRole.Needed);
        return selection with
        {
            Missing = missing,
            Later = await FindLaterAsync(inventory, names, selection, cancellationToken),
            Added =
            [
                .. spaces.Where(name => Found(name) is null).Select(name => $"{name}"),
                .. definitions[false],
                .. missing.Intersect(related?.Select(item => $"{item.Version.ToName()}") ?? []),
            ],
            PresentDependencies =
            [
                .. spaces.Where(name => Found(name) is not null).Select(name => $"{name}"),
                .. definitions[true],
            ],
        };
    }

    private async Task CheckTerminatingAsync(List<ObjectName> names, CancellationToken cancellationToken)
    {
        var existing = names
            .Distinct()
            .Where(name => Found(name) is not null)
            .ToDictionary(name => name, name => Found(name)!);

        // ClaimPlanner decides about claims. The advice for a namespace covers all in it.
        var others = existing
            .Keys.Where(name => name.Type != ApiTypes.Claims)
            .OrderBy(name => name.Type != ApiTypes.Namespaces);
        foreach (var name in others)
        {
            await Terminations.RefuseAsync(client, name, existing[name], cancellationToken);
        }

        Findings.AddRange(await Terminations.CheckUsedClaimsAsync(client, existing, cancellationToken));
    }

    // A claim that exists is never replaced unless it is selected.
    private IEnumerable<LostObject> FindReplacedClaims(ResolvedObjects resolved) =>
        from item in resolved.Objects
        where item.Volume is not null
        let name = item.Version.ToName()
        where Found(name) is { } live && live.TextAt("spec", "volumeName") != item.Volume
        select new LostObject(item.Version, $"{name}", LossKind.Changed, ClaimsLeftOut.Replaced(name));

    private bool StillApplies(LostObject loss)
    {
        var exists = Found(loss.Version.ToName()) is { } found && !Terminations.IsTerminating(found);
        return loss.Kind is LossKind.Changed or LossKind.Concurrent ? exists : !exists;
    }

    /// <returns>Null unless a named state is restored over its original.</returns>
    private async Task<List<RestoreItem>?> FindLaterAsync(
        ObjectsInventory inventory,
        List<ObjectName> names,
        SelectionPlan selection,
        CancellationToken cancellationToken
    )
    {
        var (types, isSameCluster) = await ReadAsync(cancellationToken);
        if (!isSameCluster || inventory is not { NamedState: not null, NamespaceMapping: null })
        {
            return null;
        }

        var later = new LaterObjects(new(client, types), inventory, source, clock);
        var rows = await later.FindAsync(
            names,
            new([.. types.Stored]),
            withSecrets: selection.SecretsObstacle is null,
            cancellationToken
        );
        Findings.AddRange(later.Findings);
        return rows;
    }

    private static string DefinitionOf(ResourceType type) => $"{CustomTypes.Definitions} {type.Name}";

    private JsonObject? Found(ObjectName name) => _found.GetValueOrDefault($"{name}");

    private async Task FindAsync(IEnumerable<ObjectName> names, CancellationToken cancellationToken)
    {
        var (types, _) = await ReadAsync(cancellationToken);
        await Parallel.ForEachAsync(
            names.Where(name => !_found.ContainsKey($"{name}")),
            new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken },
            async (name, stop) =>
            {
                try
                {
                    _found[$"{name}"] = types.For(name) is { } served ? await client.FindAsync(served, stop) : null;
                }
                // An account that may not read a cluster-scoped object could not restore it either.
                catch (ClusterException exception)
                    when (exception.Kind == ClusterErrorKind.Forbidden && name.Namespace is null)
                {
                    _found[$"{name}"] = [];
                }
            }
        );
    }

    private Finding? Discarded(ObjectName name, JsonObject? stored) =>
        stored is not null
        && Found(name) is { Count: > 0 } live
        && ObjectComparison.WithServed(name.Type, DecodedObjects.Stripped(name, stored), live) is [_, ..] differences
            ? new(
                Severity.Notice,
                Codes.Objects.ChangesDiscarded,
                name.ToPath(),
                $"is replaced, and loses its later changes: {FieldDifference.Describe(differences)}"
            )
            : null;
}
