using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Workloads;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Rollbacks;
using Dr.Sources.Volumes.Format;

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

    /// <summary>Whether its files were copied before the point's objects, so that an upgrade may have come between them.</summary>
    public static bool HasEarlierFiles(Rollback? request, RestoreSource.FromPoint source) =>
        request is { WithFiles: true }
        && VolumesFacts
            .Of(source.Point.Manifest)
            .Snapshots.Any(snapshot =>
                snapshot.Application() == request.Namespace && snapshot.CapturedAt < source.Point.StartedAt
            );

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

    /// <summary>Finds the stored changes that gave a workload, or the users of a claim, other images.</summary>
    public async Task<List<ImageChange>> FindImageChangesAsync(
        StateDecoder decoder,
        CancellationToken cancellationToken
    )
    {
        var workloads = _keys.FindAll(key => Workload.Types.Contains(timeline.Of(key)[0].Name.Type));
        var states = workloads.SelectMany(timeline.Of).ToList();
        await decoder.DecodeAsync(timeline, states.FindAll(state => state.Facts is not null), cancellationToken);
        var versions = states
            .OrderBy(state => state.Order)
            .Select(state => new WorkloadVersion(
                state.Name,
                state.Facts is null ? null : decoder.Find(state),
                TimeOf(state),
                IsRestored: state.Order < order
            )
            {
                IsOldest = state.Order == 0,
            });
        var claims = _keys.Select(key => timeline.Of(key)[0].Name).Where(name => name.Type == ApiTypes.Claims);
        return ImageChanges.In([.. versions], claims);

        DateTimeOffset? TimeOf(ObjectState state) =>
            state switch
            {
                { After: not null } => state.Time,
                { Facts: not null } => ImageChanges.LastWriteOf(decoder.Find(state)),
                _ => null,
            };
    }
}
