using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Workloads;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Format;

namespace Dr.Application.Recovery;

/// <summary>A namespace in a stored state.</summary>
/// <param name="Claims">Those that have files, each as <c>NAMESPACE/CLAIM</c>.</param>
public sealed record StoredNamespace(string Name, long Bytes, IReadOnlyList<string> Claims)
{
    /// <summary>Each as a <see cref="Workload.Name"/>. Empty unless the objects were read.</summary>
    public IReadOnlyList<string> Workloads { get; init; } = [];

    /// <summary>Its claims whose backup has failed, so that the state has no files of them.</summary>
    public IReadOnlyList<string> Uncaptured { get; init; } = [];

    /// <summary>Those that have files in a point, or should have, smallest first.</summary>
    public static List<StoredNamespace> WithData(Manifest manifest)
    {
        var snapshots = VolumesFacts.Of(manifest).Snapshots;
        var stored = snapshots.Where(snapshot => snapshot.Files > 0).ToLookup(snapshot => snapshot.Application());
        var uncaptured = manifest
            .Findings.Where(finding =>
                finding.Code is Codes.Volumes.NotCaptured or Codes.Volumes.Pending or Codes.Volumes.NotProtected
                && finding.Subject.Split('/') is [_, _]
            )
            .Select(finding => finding.Subject)
            .Except(snapshots.Select(snapshot => snapshot.Name))
            .ToLookup(claim => ClaimName.Of(claim).Namespace);
        return
        [
            .. from name in stored.Select(space => space.Key).Union(uncaptured.Select(space => space.Key))
            where name != VolumeSnapshot.Unbound
            select new StoredNamespace(
                name,
                stored[name].Sum(snapshot => snapshot.Bytes),
                [.. stored[name].Select(snapshot => snapshot.Name)]
            )
            {
                Uncaptured = [.. uncaptured[name]],
            } into space
            orderby space.Bytes
            select space,
        ];
    }
}

/// <summary>What a cluster has of the applications of a stored state.</summary>
/// <param name="Claims">By <c>NAMESPACE/CLAIM</c>: the cluster from which a restore has brought its files, and the last restore.</param>
public sealed record TargetApplications(
    string? Uid,
    IReadOnlySet<string> Workloads,
    IReadOnlyDictionary<string, (string? Origin, RestoreRecord? Record)> Claims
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
                    claim =>
                        (
                            claim.Annotation(HeldClaims.RestoredFrom),
                            RestoreRecord.Parse(claim.Annotation(HeldClaims.Restored))
                        )
                )
        );
    }

    /// <summary>By its claims if it has no workload, as with an operator.</summary>
    public bool IsInstalled(StoredNamespace stored) =>
        stored.Workloads.Count > 0
            ? Workloads.Overlaps(stored.Workloads)
            : stored.Claims.Concat(stored.Uncaptured).Any(Claims.ContainsKey);

    /// <summary>The workloads and claims that it lacks.</summary>
    public IEnumerable<string> MissingOf(StoredNamespace stored) =>
        stored
            .Workloads.Except(Workloads)
            .Concat(stored.Claims.Except(Claims.Keys).Select(claim => $"{ApiTypes.Claims.Kind}/{claim}"));

    /// <summary>Its claims that have got their files from another cluster.</summary>
    public List<string> RestoredOf(StoredNamespace stored, string? origin) =>
        [.. stored.Claims.Where(claim => Claims.GetValueOrDefault(claim).Origin is { } from && from == origin)];

    /// <summary>The runs that have last written the claims of a namespace.</summary>
    public IEnumerable<RunId> RunsIn(string space) =>
        Claims
            .Where(claim => ClaimName.Of(claim.Key).Namespace == space)
            .Select(claim => claim.Value.Record?.Run)
            .OfType<RunId>()
            .Distinct();
}
