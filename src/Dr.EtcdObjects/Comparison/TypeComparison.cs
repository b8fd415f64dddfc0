using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Capture;
using Dr.Sources.Kubernetes.Leaks;
using Dr.Sources.Kubernetes.Model;

namespace Dr.EtcdObjects.Comparison;

/// <summary>
/// Compares one type in a restored cluster with the index of the point. Objects are listed before the snapshot is taken, while the
/// cluster keeps running. Writes and deletions in between are not damage, and are recognized by their etcd revisions.
/// </summary>
/// <param name="leaks">How the export handled values that looked like secrets.</param>
internal sealed class TypeComparison(ObjectTypeFacts type, LeakPolicy leaks, SnapshotHistory history)
{
    private readonly Dictionary<string, ObjectState> _listed = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ObjectMatch> _served = new(StringComparer.Ordinal);

    // If the list's resource version is not an etcd revision, it proves nothing, and no difference is blamed on the cluster.
    private readonly long _listedAt = RegistryComparison.RevisionOf(type.ResourceVersion) ?? long.MinValue;

    public string Name => type.Type;

    public ResourceType Resource { get; } = type.ToResource();

    /// <summary>Every object that was added, by namespace and name.</summary>
    public IEnumerable<(string Name, ObjectMatch Match)> Matches =>
        _listed.Select(pair =>
            (pair.Key, _served.TryGetValue(pair.Key, out var match) ? match : Evaluate(pair.Key, pair.Value, null))
        );

    public void Add(IndexEntry entry) =>
        _listed[KeyOf(entry.Namespace, entry.Name)] = ObjectState.Of(entry.Uid, entry.ResourceVersion, entry.Sha256);

    /// <summary>Discards the results of an aborted list.</summary>
    public void Begin() => _served.Clear();

    /// <param name="served">An object of the restored cluster. This call modifies it.</param>
    public void Take(JsonObject served)
    {
        var metadata = served["metadata"];
        var space = (string?)metadata?["namespace"];
        var name = (string?)metadata?["name"] ?? "";
        var key = KeyOf(space, name);
        if (_listed.TryGetValue(key, out var listed))
        {
            var uid = (string?)metadata?["uid"] ?? "";
            var revision = (string?)metadata?["resourceVersion"] ?? "";
            var digest = ObjectExporter.DigestOf(new ObjectName(Resource, space, name), served, leaks);
            _served[key] = Evaluate(key, listed, ObjectState.Of(uid, revision, digest));
        }
    }

    private ObjectMatch Evaluate(string name, ObjectState listed, ObjectState? served)
    {
        // A different uid means that the object was recreated, and the listed one is gone.
        if (served is not { } found || found.Uid != listed.Uid)
        {
            return MayBeDeleted(name, listed) ? ObjectMatch.Deleted : ObjectMatch.Missing;
        }

        return found.Content == listed.Content ? ObjectMatch.AsCaptured
            : found.Revision == listed.Revision ? ObjectMatch.Different
            : found.Revision > history.Newest ? ObjectMatch.Rewritten
            : found.Revision > _listedAt || IsNewer(listed) ? ObjectMatch.Changed
            : ObjectMatch.Missing;
    }

    // The snapshot of a lagging member is older than the list.
    private bool IsNewer(ObjectState listed) => listed.Revision > history.Newest;

    private bool MayBeDeleted(string name, ObjectState listed) =>
        IsNewer(listed)
        // A deletion before a compaction leaves no trace.
        || _listedAt < history.Compacted
        // At startup, an API server removes the default flow control objects that its version no longer has.
        || Resource.Group == "flowcontrol.apiserver.k8s.io"
        || StoredType
            .Places(type.Type)
            .Any(place => history.Deleted.GetValueOrDefault($"/registry/{place}/{name}") > _listedAt);

    private static string KeyOf(string? space, string name) => space is null ? name : $"{space}/{name}";
}

/// <summary>One state of an object.</summary>
/// <remarks>
/// A type may have a hundred thousand objects, so hash codes are kept instead of strings. The chance of a collision is one in four billion.
/// </remarks>
/// <param name="Uid">Hash code of the uid.</param>
/// <param name="Content">Hash code of the digest.</param>
/// <param name="Revision">At which it was written.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct ObjectState(int Uid, int Content, long Revision)
{
    public static ObjectState Of(string uid, string resourceVersion, Digest digest) =>
        new(
            StringComparer.Ordinal.GetHashCode(uid),
            digest.GetHashCode(),
            RegistryComparison.RevisionOf(resourceVersion) ?? 0
        );
}
