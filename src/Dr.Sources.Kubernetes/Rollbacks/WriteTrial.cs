using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Order;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>Tries the writes of a rollback with <c>dryRun=All</c>, and finds the objects that cannot simply be replaced.</summary>
internal sealed class WriteTrial(ApiClient client, TypeMatch types, ApplicationStates states, Obstacles obstacles)
{
    private static readonly ApiWrite s_dryRun = new() { DryRun = true };

    private readonly ObjectWriter _writer = new(client);

    private readonly List<ServedObject> _changed =
    [
        .. states.Wanted.Values.Where(item =>
            !states.Live.TryGetValue(item.Key, out var live)
            || ApplicationPods.IsUnfinished(live)
            || !ObjectWriter.IsSame(item.Name, ContentOf(item, live), live.Content)
        ),
    ];

    /// <summary>The keys of the objects that are written.</summary>
    public IEnumerable<string> Changed => _changed.Select(item => item.Key);

    /// <inheritdoc cref="RollbackChanges.Recreated"/>
    public List<ServedObject> Recreated { get; } = [];

    /// <inheritdoc cref="RollbackChanges.Left"/>
    public List<RestoreItem> Left { get; } = [];

    public async Task TryWritesAsync(CancellationToken cancellationToken)
    {
        // The cluster fills in the data of a token.
        foreach (var wanted in _changed.Where(item => item.Content.TextAt("type") != SecretWriter.TokenType))
        {
            if (states.Live.TryGetValue(wanted.Key, out var live))
            {
                await TryAsync(wanted.Name, () => ReplaceAsync(wanted, live, cancellationToken));
            }
            else if (types.For(wanted.Name) is { } name)
            {
                await TryAsync(name, () => CreateAsync(name, wanted, cancellationToken));
            }
            else if (!states.Resolved.Objects.Any(item => item.Version.Name == wanted.Name.Type.Name))
            {
                obstacles.Add($"the cluster no longer serves the type of {wanted.Key}", "install what defines it");
            }
        }
    }

    public async Task TryStopsAsync(RollbackChanges changes, RunId run, CancellationToken cancellationToken)
    {
        foreach (var (name, live) in changes.Stopped.Select(item => states.Live[$"{item}"]))
        {
            var patch = ObjectWriter.Bytes(StopMark.PatchOf(name.Type, live, run, isDeletedNext: false));
            await TryAsync(
                name,
                () => client.MergeAsync(name, patch, s_dryRun with { Existing = live }, cancellationToken)
            );
        }

        foreach (var item in changes.Deleted)
        {
            await TryAsync(
                item.ToName(),
                () =>
                    item.DeleteAsync(
                        client,
                        s_dryRun with
                        {
                            Existing = states.Live[$"{item}"].Content,
                        },
                        cancellationToken
                    )
            );
        }
    }

    private static JsonObject ContentOf(ServedObject wanted, ServedObject? live)
    {
        var content = DecodedObjects.Stripped(wanted.Name, wanted.Content.DeepClone().AsObject());
        if (live is not null && wanted.Name.Type == ApiTypes.Claims)
        {
            StopMark.Merge(
                content.ObjectAt("spec")!,
                new() { ["volumeName"] = live.Content.TextAt("spec", "volumeName") }
            );
        }

        return content;
    }

    // A policy or a webhook that denies a change must not be evaded by a deletion.
    private static bool IsOfValidation(ClusterException refusal) =>
        refusal.Kind == ClusterErrorKind.Invalid
        && !refusal.Status!.Mentions("denied request")
        && !refusal.Status.Mentions("denied the request");

    // No hint offers to delete the object, because claims or an operator's data may go with it.
    private static string HintFor(ClusterException refusal) =>
        refusal.Status!.Mentions("failed calling webhook")
            ? "start the service of that webhook; if it is the operator that you have stopped, set the webhook's failurePolicy to Ignore "
                + "with `kubectl edit validatingwebhookconfigurations` or `mutatingwebhookconfigurations`, and back after the rollback"
            : "correct the object, or the policy that refuses it";

    // Deleting any other type may delete data.
    private static bool CanBeRecreated(ServedObject live) =>
        live.Name.Type.IsKubernetes
        && RestoreStages.Of(live.Name.Type) is not (RestoreStage.Foundations or RestoreStage.Volumes);

    private async Task ReplaceAsync(ServedObject wanted, ServedObject live, CancellationToken cancellationToken)
    {
        if (Deployer.IsType(live.Name.Type))
        {
            Left.Add(
                RestoreItem.Kept(
                    RestoreParts.Objects,
                    live.Key,
                    "it stays as it is; correct what it deploys before you resume it"
                )
            );
            return;
        }

        // A quota is written last, and the present one may be too small for what comes before it.
        if (
            live.Name.Type == ApiTypes.Quotas
            || ApplicationPods.IsUnfinished(live)
            || !await CanReplaceAsync(wanted, live, cancellationToken)
        )
        {
            Recreated.Add(live);
            await CreateAsync(live.Name, wanted, cancellationToken);
        }
    }

    private async Task<bool> CanReplaceAsync(
        ServedObject wanted,
        ServedObject live,
        CancellationToken cancellationToken
    )
    {
        var content = ContentOf(wanted, live);
        var name = types.For(wanted.Name)!;
        VersionChanges.Apply(content, name.Type);
        try
        {
            await _writer.ReplaceAsync(name, content, cancellationToken, s_dryRun);
        }
        catch (ClusterException exception)
            when (name.Type == ApiTypes.Claims
                && exception.Kind is ClusterErrorKind.Invalid or ClusterErrorKind.Forbidden
            )
        {
            Left.Add(UnchangedClaim(live, ObjectComparison.WithServed(name.Type, content, live.Content)));
        }
        catch (ClusterException exception)
            when (IsOfValidation(exception) && CanBeRecreated(live) && !IsResolvedByRun(name, exception))
        {
            return false;
        }

        return true;
    }

    private static RestoreItem UnchangedClaim(ServedObject claim, IReadOnlyList<FieldDifference> differences)
    {
        var reason = $"Kubernetes cannot shrink a claim or change its storage: {FieldDifference.Describe(differences)}";
        var ofSpec = differences
            .Select(difference => difference.Pointer)
            .Where(pointer => pointer.StartsWith("/spec", StringComparison.Ordinal));
        return RestoreItem
            .Kept(RestoreParts.Objects, claim.Key, reason)
            .Require(ofSpec.SequenceEqual(["/spec/resources/requests/storage"]), reason);
    }

    private Task CreateAsync(ObjectName name, ServedObject wanted, CancellationToken cancellationToken)
    {
        var content = ContentOf(wanted, null);
        VersionChanges.Apply(content, name.Type);
        new ObjectChanges(new() { Volumes = VolumeMode.Keep }).Apply(name, content);
        if (!name.Type.IsKubernetes && wanted.Content["status"] is { } status)
        {
            content["status"] = status.DeepClone();
        }

        return _writer.RehearseAsync(name, content, isThere: false, cancellationToken);
    }

    private async Task TryAsync(ObjectName name, Func<Task> write)
    {
        try
        {
            await write();
        }
        catch (ClusterException exception) when (Refusals.IsOfObject(exception))
        {
            if (!IsResolvedByRun(name, exception))
            {
                // A webhook may quote the values of a Secret.
                obstacles.Add(
                    name.Type == ApiTypes.Secrets
                        ? $"the API server would refuse {name} with HTTP {exception.Status!.Code}"
                        : exception.Message,
                    HintFor(exception)
                );
            }
        }
    }

    /// <summary>Whether the run changes the cause of a refusal before it writes the object.</summary>
    private bool IsResolvedByRun(ObjectName name, ClusterException refusal)
    {
        var changed = _changed.Concat(states.Later).Select(item => item.Name).ToList();
        return (refusal.Kind == ClusterErrorKind.NotFound && Has("namespaces"))
            || Has("already allocated")
            || changed.Exists(other => other.Type.Name == CustomTypes.Definitions && other.Name == name.Type.Name)
            || (
                Has("quota")
                && (
                    Changes("ResourceQuota")
                    || states.Live.Values.Any(item => item.Name.Type == name.Type && changed.Contains(item.Name))
                )
            )
            || (Has("usage per") && Changes("LimitRange"))
            || (Has("service account") && Changes("ServiceAccount"))
            || (Has("PriorityClass") && Changes("PriorityClass"))
            || (Has("PodSecurity") && Changes("Namespace"))
            || (Has("already defined in ingress") && states.Later.Any(item => item.Name.Type.Kind == "Ingress"));

        bool Has(string words) => refusal.Status!.Mentions(words);

        bool Changes(string kind) => changed.Exists(other => other.Type.Kind == kind);
    }
}
