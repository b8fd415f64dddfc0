using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Workloads;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.History.Undo;

/// <summary>What a rollback needs from the history of a namespace, and of the objects that its Helm releases have elsewhere.</summary>
/// <param name="order">Of the first change that is taken back.</param>
internal sealed class ApplicationHistory(Timeline timeline, string space, int order)
{
    private readonly List<string> _keys =
    [
        .. timeline.Keys.Where(key =>
            timeline.Of(key).Any(state => state.Space == space || state.Facts?.Release?.Split('/')[0] == space)
        ),
    ];

    /// <summary>By its name, because its labels may be encrypted.</summary>
    public static bool IsHelmRecord(ObjectState state) =>
        state.Name.Name.StartsWith("sh.helm.release.", StringComparison.Ordinal);

    /// <summary>Gives the choice exactly the objects that existed then. The others are no loss.</summary>
    public void Restrict(ObjectChoice choice)
    {
        foreach (var key in _keys)
        {
            choice.Objects.Remove(key);
            choice.Losses.Remove(key);
            choice.SideEffects.Remove(key);
            if (timeline.Unmarked(key, order) is { } state)
            {
                choice.Add(state, state.Space == space ? ObjectRole.Selected : ObjectRole.Related, order);
            }
        }
    }

    /// <summary>Finds the stored changes that gave a workload other images, oldest first.</summary>
    public async Task<List<ImageChange>> FindImageChangesAsync(
        StateDecoder decoder,
        CancellationToken cancellationToken
    )
    {
        var workloads = _keys
            .Select(key => timeline.Of(key).Where(state => state.Facts is not null).ToList())
            .Where(states => states.Count > 1 && Workload.Types.Contains(states[0].Name.Type))
            .ToList();
        await decoder.DecodeAsync(timeline, [.. workloads.SelectMany(states => states)], cancellationToken);
        return
        [
            .. from states in workloads
            from pair in states.Zip(states.Skip(1))
            let change = new ImageChange(
                $"{pair.Second.Name}",
                pair.Second.Time,
                pair.Second.Order < order,
                ImagesOf(pair.First),
                ImagesOf(pair.Second)
            )
            where pair.Second.After is not null && change.Before != change.After
            orderby pair.Second.Order
            select change,
        ];

        string ImagesOf(ObjectState state)
        {
            var pod = decoder.Find(state).At("spec", "template", "spec");
            var containers = pod.ListAt("initContainers").Concat(pod.ListAt("containers"));
            return string.Join(", ", containers.Select(container => container.TextAt("image")).Distinct());
        }
    }
}
