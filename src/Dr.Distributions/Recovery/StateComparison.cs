using System.Globalization;
using System.Text.Json.Nodes;
using Dr.Distributions.Model;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Distributions.Recovery;

/// <summary>
/// Decides whether a running cluster started from a snapshot, from the metadata of its objects. The reset keeps etcd's revisions, so an
/// object that was not written since has the snapshot's resource version. Controllers have written others, but only after the restore. Pure.
/// </summary>
/// <param name="restoredAt">No server of the restored cluster ran before this time, in seconds since 1970 on their clocks.</param>
internal sealed class StateComparison(SnapshotKeys snapshot, long restoredAt)
{
    private const string Secrets = "/registry/secrets/";

    // The times of an encrypted object are unknown. It may have been written after the last lease, but not long after.
    private const long UnknownSeconds = 60;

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

    private readonly HashSet<(long, string)> _versions =
    [
        .. snapshot.Keys.Select(key => (key.Value.Revision, LastOf(key.Key))),
    ];
    private readonly HashSet<string?> _uids = [.. snapshot.Keys.Values.Select(key => key.Object?.Uid)];
    private readonly HashSet<string> _opaque =
    [
        .. snapshot.Keys.Where(key => key.Value.Object is null).Select(key => LastOf(key.Key)),
    ];
    private readonly long _latest = snapshot.Keys.Values.Select(key => key.Object?.Written ?? 0).DefaultIfEmpty().Max();
    private readonly HashSet<string> _served = [];
    private readonly HashSet<(string Group, string Kind)> _listed = [];
    private readonly List<string> _foreign = [];

    /// <summary>The objects that cannot have come from the snapshot, each with the reason.</summary>
    public IReadOnlyList<string> Foreign => _foreign;

    /// <summary>Every API server creates this namespace at its first start, so its uid identifies a cluster.</summary>
    public bool IsOtherCluster =>
        snapshot.Keys.GetValueOrDefault(UnprotectedKeys.Trace)?.Object is { } own && !_served.Contains(own.Uid);

    /// <summary>The keys of the objects that only a user deletes, among the types that were listed.</summary>
    public IEnumerable<string> Lasting =>
        from key in snapshot.Keys
        where
            key.Key.StartsWith(Secrets, StringComparison.Ordinal)
                ? key.Value.Object is not { IsTransient: true } && !s_routineSecrets.Any(key.Key.Contains)
                : key.Value.Object is { IsTransient: false } stored
                    && !s_routine.Contains(stored.Kind)
                    && _listed.Contains((stored.Group, stored.Kind))
        select key.Key;

    public IEnumerable<string> Missing =>
        Lasting.Where(key => !_served.Contains(snapshot.Keys[key].Object?.Uid ?? key));

    /// <summary>Takes all objects of one type.</summary>
    public void Add(ResourceType type, IEnumerable<ServedObject> objects)
    {
        _listed.Add((type.Group, type.Kind));
        foreach (var served in objects)
        {
            _served.Add(served.Uid);
            if (type.Name == ApiTypes.Secrets.Name)
            {
                _served.Add($"{Secrets}{served.Namespace}/{served.Name}");
            }

            if (FindContradiction(served) is { } why)
            {
                _foreign.Add($"{new ObjectName(type, served.Namespace, served.Name)} {why}");
            }
        }
    }

    private string? FindContradiction(ServedObject served)
    {
        if (served.Revision <= snapshot.Revision)
        {
            return _versions.Contains((served.Revision, served.Name))
                ? null
                : "has a version that the point does not have";
        }

        // A new object may be a copy with the field managers of its original, so only its creation counts.
        var isEarlier =
            _uids.Contains(served.Uid) ? WasWrittenAfter(_latest)
            : _opaque.Contains(served.Name) ? WasWrittenAfter(_latest + UnknownSeconds)
            : served.Created < restoredAt;
        return isEarlier ? "was written after the point and before this restore" : null;

        bool WasWrittenAfter(long known) => served.Times.Any(time => time > known && time < restoredAt);
    }

    private static string LastOf(string key) => key[(key.LastIndexOf('/') + 1)..];
}

/// <param name="Times">See <see cref="StoredMetadata.TimesOf"/>.</param>
internal sealed record ServedObject(
    string? Namespace,
    string Name,
    string Uid,
    long Revision,
    IReadOnlyList<long> Times
)
{
    public long? Created => Times.Count == 0 ? null : Times[^1];

    /// <returns>Null if it is not stored, as a ComponentStatus is not.</returns>
    public static ServedObject? Of(JsonObject content) =>
        long.TryParse(content.TextAt("metadata", "resourceVersion"), CultureInfo.InvariantCulture, out var revision)
            ? new(
                content.TextAt("metadata", "namespace"),
                content.TextAt("metadata", "name")!,
                content.TextAt("metadata", "uid") ?? "",
                revision,
                [.. StoredMetadata.TimesOf(content)]
            )
            : null;
}
