using System.Text;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Order;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Sources.Kubernetes.Secrets;

namespace Dr.History.Undo;

/// <summary>Adds to a choice the objects that its objects refer to, and those outside their namespaces that refer to them.</summary>
/// <param name="isCurrent">Whether the timeline reaches the present. If not, any object may have been deleted since.</param>
/// <param name="isCopy">A copy gets no cluster-scoped objects of the original.</param>
internal sealed class Dependencies(
    Timeline timeline,
    ObjectChoice choice,
    StateDecoder decoder,
    bool isCurrent,
    bool isCopy
)
{
    private readonly ILookup<string, Removal> _removals = timeline.Removals.ToLookup(removal => removal.Last.Key);

    private readonly HashSet<string?> _withSecrets = [];

    /// <summary>The target is another cluster, which may lack any object.</summary>
    public bool IsElsewhere { get; init; }

    /// <summary>Afterwards, all objects of the choice that can be decoded are.</summary>
    public async Task AddAsync(CancellationToken cancellationToken)
    {
        if (!isCopy && choice.Objects.Count > 0)
        {
            AddRestOfReleases();
            await AddReferrersAsync(cancellationToken);
        }

        for (var done = 0; done < choice.Objects.Count; )
        {
            var wave = choice.Objects.Values.Skip(done).ToList();
            done += wave.Count;
            await decoder.DecodeAsync(timeline, wave.ConvertAll(chosen => chosen.State), cancellationToken);
            foreach (var chosen in wave.Where(chosen => chosen.Role != ObjectRole.Context))
            {
                if (decoder.Find(chosen.State) is not { } content)
                {
                    continue;
                }

                foreach (var need in NeedsOf(chosen.State.Name, content))
                {
                    Add(need, chosen);
                }

                AddDeletedClaims(chosen, content);
                AddSecretsBeside(chosen);
            }
        }
    }

    private static IEnumerable<ObjectNeed> NeedsOf(ObjectName name, JsonObject content) =>
        [
            .. RestoreNode.Of(name, content, []).Needs,
            .. OwnerReference.Of(content).Select(owner => new ObjectNeed(owner.Group, owner.Kind, null, owner.Name)),
            .. SecretReferences
                .In(name, content)
                .Select(secret => new ObjectNeed("", "Secret", secret.Namespace, secret.Name)),
            .. content.Label("kubernetes.io/service-name") is { } service
                ? [new ObjectNeed("", "Service", name.Namespace, service)]
                : Array.Empty<ObjectNeed>(),
        ];

    private void Add(ObjectNeed need, Chosen chosen)
    {
        if (timeline.KeyOf(need) is not { } key || key == chosen.State.Key)
        {
            return;
        }

        // A Service shows whether its endpoints are generated.
        var isContext =
            need
                is { Group: "", Kind: "Namespace" or "PersistentVolume" or "Secret" }
                    or { Kind: "CustomResourceDefinition" }
            || (need.Kind == "Service" && chosen.State.Name.Type.Kind is "Endpoints" or "EndpointSlice");
        if (
            isContext
            && (timeline.Unmarked(key, chosen.Order) ?? timeline.Unmarked(key, chosen.State.Order + 1)) is { } state
        )
        {
            choice.Add(state, ObjectRole.Context, chosen.Order);
        }
        else if (
            !isContext
            && !isCopy
            && (need.Namespace is null || (need.Kind == "Role" && chosen.Role != ObjectRole.Selected))
            && Candidate(key, chosen.Order) is var (candidate, hasGone)
        )
        {
            var role = hasGone && chosen.Role != ObjectRole.Needed ? ObjectRole.Related : ObjectRole.Needed;
            choice.Add(candidate, role, chosen.Order).NeededBy.Add(chosen.State.Key);
        }
    }

    // A StatefulSet that is scaled down may delete its claims. Without them, it would return with empty disks.
    private void AddDeletedClaims(Chosen workload, JsonObject content)
    {
        if (isCopy)
        {
            return;
        }

        var keys = ClaimUse
            .NamesIn(content)
            .Select(claim => timeline.KeyOf(ObjectNeed.For(new(ApiTypes.Claims, workload.State.Name.Namespace, claim))))
            .OfType<string>();
        foreach (var key in keys)
        {
            var isDeleted = _removals[key].Any(removal => removal.Order >= workload.Order && removal.End is not null);
            var mayBeDeleted = !isCurrent && workload.State.Name.Type.Kind == "StatefulSet";
            if ((isDeleted || mayBeDeleted) && timeline.Unmarked(key, workload.Order) is { } claim)
            {
                choice.Add(claim, ObjectRole.Needed, workload.Order).NeededBy.Add(workload.State.Key);
            }
        }
    }

    // A chart may have objects that nothing in its namespace refers to.
    private void AddRestOfReleases()
    {
        var records = choice
            .Objects.Values.Where(chosen => IsElsewhere && chosen.State.Facts?.Record is not null)
            .ToList();
        foreach (var record in records.DistinctBy(record => record.State.Facts!.Release))
        {
            var others = timeline
                .Keys.Except(choice.Objects.Keys)
                .Select(key => timeline.Unmarked(key, record.Order))
                .OfType<ObjectState>()
                .ToList();
            foreach (
                var state in others.Where(state =>
                    state.Facts?.Release == record.State.Facts!.Release
                    && state.Space != record.State.Space
                    && state.Name.Type != ApiTypes.Volumes
                    && state.Name.Type != ApiTypes.Claims
                )
            )
            {
                choice.Add(state, ObjectRole.Needed, record.Order).NeededBy.Add(record.State.Key);
            }
        }
    }

    // The plan compares them with the present ones, because the files of a claim may have their passwords.
    private void AddSecretsBeside(Chosen claim)
    {
        if (isCopy || claim.State.Name.Type != ApiTypes.Claims || !_withSecrets.Add(claim.State.Space))
        {
            return;
        }

        foreach (var key in timeline.Keys)
        {
            if (
                timeline.Of(key)[0] is var first
                && first.Name.Type == ApiTypes.Secrets
                && first.Space == claim.State.Space
                && !ApplicationHistory.IsHelmRecord(first)
                && timeline.Unmarked(key, claim.Order) is { } state
            )
            {
                choice.Add(state, ObjectRole.Context, claim.Order);
            }
        }
    }

    // Bindings name service accounts, and webhooks and aggregated APIs name Services.
    private async Task AddReferrersAsync(CancellationToken cancellationToken)
    {
        var order = choice.Objects.Values.Min(chosen => chosen.Order);
        var spaces = choice.Objects.Values.Select(chosen => chosen.State.Space).OfType<string>().ToHashSet();
        var words = spaces.Select(Encoding.UTF8.GetBytes).ToList();
        var candidates = (
            from key in timeline.Keys.Except(choice.Objects.Keys)
            where
                timeline.Of(key)[0].Name.Type
                    is {
                        IsKubernetes: true,
                        Kind: "ClusterRoleBinding"
                            or "RoleBinding"
                            or "APIService"
                            or "MutatingWebhookConfiguration"
                            or "ValidatingWebhookConfiguration"
                    }
            where timeline.Of(key)[0].Space is not { } space || !spaces.Contains(space)
            let candidate = Candidate(key, order)
            where candidate is var (state, _) && decoder.MayContain(state, words)
            select candidate.Value
        ).ToList();
        await decoder.DecodeAsync(timeline, candidates.ConvertAll(candidate => candidate.State), cancellationToken);
        foreach (var (state, hasGone) in candidates)
        {
            var needs = decoder.Find(state) is { } content
                ? RestoreNode.Of(state.Name, content, []).Needs.Where(need => need.Namespace is not null).ToList()
                : [];
            var chosen = needs
                .Select(timeline.KeyOf)
                .OfType<string>()
                .Where(other => choice.Objects.ContainsKey(other) && timeline.Of(other)[0].Space != state.Space)
                .ToList();
            // The account or Service of one that the same command has deleted may have survived.
            if (
                chosen.Count > 0
                || (
                    choice.Leftovers.Exists(leftover => leftover.Last == state)
                    && needs.Exists(need => spaces.Contains(need.Namespace!))
                )
            )
            {
                choice.Add(state, hasGone ? ObjectRole.Related : ObjectRole.Needed, order).NeededBy.AddRange(chosen);
            }
        }
    }

    /// <returns>Null if it is known to exist, or was deleted on another occasion.</returns>
    private (ObjectState State, bool HasGone)? Candidate(string key, int order) =>
        IsElsewhere && timeline.Unmarked(key, order) is { } stored ? (stored, false)
        : _removals[key].FirstOrDefault(removal => choice.Leftovers.Contains(removal) || IsNear(removal, order))
            is { } gone
            ? (gone.Last, true)
        : !isCurrent && timeline.IsAliveAtEnd(key) && timeline.Before(key, order) is { } state ? (state, false)
        : null;

    private bool IsNear(Removal removal, int order) =>
        removal is { Order: > 0, IsOfDeployment: false }
        && !(removal.Return?.Order < order)
        && choice.Undone.Exists(undone => (undone.Time - removal.Time).Duration() <= MistakeSearch.Pause);
}
