using Dr.Distributions.Model;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Distributions.Recovery;

/// <summary>Finds the objects of a snapshot that a cluster lacks, among those that only a user deletes. Pure.</summary>
internal sealed class LastingObjects(SnapshotKeys snapshot)
{
    private const string Secrets = "/registry/secrets/";

    // Controllers delete these as a matter of routine, even if they have no owner.
    private static readonly HashSet<string> s_routine =
    [
        "BlockAffinity",
        "CertificateSigningRequest",
        "CiliumIdentity",
        "CSINode",
        "CSIStorageCapacity",
        "Endpoints",
        "EndpointSlice",
        "ETCDSnapshotFile",
        "Event",
        "FlowSchema",
        "IPAddress",
        "IPAMBlock",
        "IPAMHandle",
        "Job",
        "Lease",
        "Node",
        "Pod",
        "PriorityLevelConfiguration",
        "Token",
        "VolumeAttachment",
    ];

    private static readonly string[] s_routineSecrets = [".node-password.", "/sh.helm.release.", "/bootstrap-token-"];

    private readonly HashSet<string> _served = [];
    private readonly HashSet<(string Group, string Kind)> _listed = [];

    /// <summary>Their keys, for the types that were listed.</summary>
    public IEnumerable<string> All =>
        from key in snapshot.Keys
        where
            key.Key.StartsWith(Secrets, StringComparison.Ordinal)
                ? key.Value is not { IsTransient: true } && !s_routineSecrets.Any(key.Key.Contains)
                : key.Value is { IsTransient: false } stored
                    && !s_routine.Contains(stored.Kind)
                    && _listed.Contains((stored.Group, stored.Kind))
        select key.Key;

    // The uid of an encrypted Secret is unknown.
    public IEnumerable<string> Missing => All.Where(key => !_served.Contains(snapshot.Keys[key]?.Uid ?? key));

    /// <summary>Takes all objects of one type that the cluster has.</summary>
    public void Add(ResourceType type, IEnumerable<(ObjectName Name, string Uid)> objects)
    {
        _listed.Add((type.Group, type.Kind));
        foreach (var (name, uid) in objects)
        {
            _served.UnionWith(
                type.Name == ApiTypes.Secrets.Name ? [uid, $"{Secrets}{name.Namespace}/{name.Name}"] : [uid]
            );
        }
    }
}
