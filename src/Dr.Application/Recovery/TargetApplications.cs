using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Workloads;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Sources.Volumes.Format;

namespace Dr.Application.Recovery;

/// <summary>A namespace in a stored state.</summary>
/// <param name="Claims">Those that have files, each as <c>NAMESPACE/CLAIM</c>.</param>
public sealed record StoredNamespace(string Name, long Bytes, IReadOnlyList<string> Claims)
{
    /// <summary>Each as a <see cref="Workload.Name"/>. Empty unless the objects were read.</summary>
    public IReadOnlyList<string> Workloads { get; init; } = [];

    /// <summary>Those that have files in a point, smallest first.</summary>
    public static List<StoredNamespace> WithData(Manifest manifest) =>
        [
            .. from snapshot in VolumesFacts.Of(manifest).Snapshots
            where !snapshot.IsUnbound() && snapshot.Files > 0
            group snapshot by snapshot.Application() into own
            select new StoredNamespace(
                own.Key,
                own.Sum(snapshot => snapshot.Bytes),
                [.. own.Select(snapshot => snapshot.Name)]
            ) into space
            orderby space.Bytes
            select space,
        ];
}

/// <summary>What a cluster has of the applications of a stored state.</summary>
/// <param name="Claims">By <c>NAMESPACE/CLAIM</c>: the cluster from which a restore has brought its files, or null.</param>
public sealed record TargetApplications(
    string? Uid,
    IReadOnlySet<string> Workloads,
    IReadOnlyDictionary<string, string?> Claims
)
{
    /// <exception cref="ClusterException">The API server cannot be reached, or refuses.</exception>
    public static async Task<TargetApplications> ReadAsync(
        ClusterConnectionOptions connection,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        using var api = await ApiClient.ConnectAsync(connection, clock, cancellationToken);
        var claims = await api.ListAsync(ApiTypes.Claims, claim => claim, cancellationToken);
        return new(
            await KubeSystem.ReadUidAsync(api, cancellationToken),
            (await Workload.ListAsync(api, cancellationToken)).Select(workload => workload.Name).ToHashSet(),
            claims
                .Where(claim => !HeldClaims.IsHeld(claim))
                .ToDictionary(
                    claim => $"{claim.TextAt("metadata", "namespace")}/{claim.TextAt("metadata", "name")}",
                    claim => claim.Annotation(HeldClaims.RestoredFrom)
                )
        );
    }

    /// <summary>By its claims if it has no workload, as with an operator.</summary>
    public bool IsInstalled(StoredNamespace stored) =>
        stored.Workloads.Count > 0 ? Workloads.Overlaps(stored.Workloads) : stored.Claims.Any(Claims.ContainsKey);

    /// <summary>The workloads and claims that it lacks.</summary>
    public IEnumerable<string> MissingOf(StoredNamespace stored) =>
        stored
            .Workloads.Except(Workloads)
            .Concat(stored.Claims.Except(Claims.Keys).Select(claim => $"{ApiTypes.Claims.Kind}/{claim}"));

    /// <summary>Its claims that have got their files from another cluster.</summary>
    public List<string> RestoredOf(StoredNamespace stored, string? origin) =>
        [.. stored.Claims.Where(claim => Claims.GetValueOrDefault(claim) is { } from && from == origin)];
}
