using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Twins;

/// <summary>The objects of one application in one cluster, and what the controllers have yet to do for them.</summary>
internal sealed record ApplicationState(IReadOnlyList<ClusterObject> Objects)
{
    /// <summary>Objects that the garbage collector will delete.</summary>
    public IEnumerable<ClusterObject> Garbage =>
        Objects.Where(item => item.Owners.Any() && !Objects.Any(item.IsOwnedBy));

    /// <summary>What keeps a deletion from being finished.</summary>
    public IEnumerable<string> PendingDeletions =>
        [
            .. Objects.Where(item => item.IsTerminating).Select(item => $"{item.Id} is terminating"),
            .. Garbage.Select(item => $"{item.Id} has lost its owner"),
            .. OfKind("PersistentVolume")
                .Where(volume => volume.Phase == "Bound" && ClaimOf(volume) is null)
                .Select(volume => $"{volume.Id} is not released"),
            .. (OfKind("Namespace").Any() ? new[] { "ServiceAccount/default", "ConfigMap/kube-root-ca.crt" } : [])
                .Where(id => Find(id) is null)
                .Select(id => $"{id} is missing"),
        ];

    /// <summary>What the controllers must finish before the clusters are compared.</summary>
    public IEnumerable<string> PendingWork =>
        [
            .. PendingDeletions,
            .. Objects
                .Where(item => item.IsWorkload && !item.IsFinishedJob && !HasActivePod(item))
                .Select(workload => $"{workload.Id} has no pod"),
            .. OfKind("PersistentVolumeClaim")
                .Where(claim =>
                    claim.Phase != "Bound" || !OfKind("PersistentVolume").Any(volume => Binds(volume, claim))
                )
                .Select(claim => $"{claim.Id} is not bound"),
            .. OfKind("PersistentVolume")
                .Where(volume => volume.Phase == "Pending")
                .Select(volume => $"{volume.Id} is pending"),
        ];

    public static async Task<ApplicationState> ReadAsync(ApiServer server, string name)
    {
        var space = await server.FindAsync(ResourceType.Namespace, name);
        if (space is { IsTerminating: true })
        {
            // why: a namespace takes many seconds to go, and polling its contents would slow down the other lanes
            return new ApplicationState([space]);
        }

        var contents = Task.WhenAll(ResourceType.In(name).Select(server.ListAsync));
        var others = await Task.WhenAll(
            ResourceType.ClusterObjectsOf(name).Select(item => server.FindAsync(item.Type, item.Name))
        );
        return new ApplicationState([
            .. others.Append(space).OfType<ClusterObject>(),
            .. (await contents).SelectMany(list => list),
        ]);
    }

    public ClusterObject? Find(string id) => Objects.FirstOrDefault(item => item.Id == id);

    public IEnumerable<ClusterObject> OfKind(string kind) => Objects.Where(item => item.Kind == kind);

    public IEnumerable<ClusterObject> PodsOf(ClusterObject workload) =>
        OfKind("Pod")
            .Where(pod =>
                pod.IsOwnedBy(workload)
                || OfKind("ReplicaSet").Any(set => set.IsOwnedBy(workload) && pod.IsOwnedBy(set))
            );

    public bool HasActivePod(ClusterObject workload) =>
        PodsOf(workload).Any(pod => pod.Phase != "Succeeded" && !pod.IsTerminating);

    /// <summary>Whether a finished Job got another pod. The event remains if the controller has deleted that pod again.</summary>
    public bool RanAgain(ClusterObject job) =>
        OfKind("Event")
            .Any(creation =>
                (string?)creation.Json["involvedObject"]!["uid"] == job.Uid
                && (DateTimeOffset?)creation.Json["lastTimestamp"]
                    > (DateTimeOffset?)job.Json["status"]!["completionTime"]
            );

    private bool Binds(ClusterObject volume, ClusterObject claim) =>
        volume.Phase == "Bound" && ClaimOf(volume) == claim;

    private ClusterObject? ClaimOf(ClusterObject volume) =>
        Objects.FirstOrDefault(claim => claim.Uid == (string?)volume.Json["spec"]!["claimRef"]?["uid"]);
}
