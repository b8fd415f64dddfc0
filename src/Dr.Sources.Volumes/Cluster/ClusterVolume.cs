using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Cluster;

/// <summary>A PersistentVolume.</summary>
public sealed record ClusterVolume(JsonObject Content)
{
    public const string HostnameLabel = "kubernetes.io/hostname";

    /// <summary>No node has it. While the affinity of a volume requires it, no pod is scheduled for that volume, and no kubelet mounts it.</summary>
    public const string WaitingLabel = "dr-restore/waiting-for-data";

    private static readonly string[] s_settings =
    [
        "accessModes",
        "capacity",
        "claimRef",
        "mountOptions",
        "nodeAffinity",
        "persistentVolumeReclaimPolicy",
        "storageClassName",
        "volumeAttributesClassName",
        "volumeMode",
    ];

    public string Volume => Content.TextAt("metadata", "name")!;

    public string Uid => Content.TextAt("metadata", "uid")!;

    /// <summary><c>NAMESPACE/CLAIM</c>; null unless a claim is bound to it.</summary>
    public string? Claim { get; init; }

    /// <summary>The parts of <see cref="Claim"/>.</summary>
    public ClaimName? BoundTo => Claim is null ? null : ClaimName.Of(Claim);

    /// <summary>See <see cref="HeldClaims.RestoredFrom"/>; null without it.</summary>
    public string? RestoredFrom { get; init; }

    /// <summary>See <see cref="HeldClaims.Restored"/>; null without it.</summary>
    public RestoreRecord? Restore { get; init; }

    /// <summary>The text of its claim's <see cref="PathPattern.Annotation"/>.</summary>
    public string ExcludedPaths { get; init; } = "";

    /// <summary>Its own labels, and those of its claim.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    /// <inheritdoc cref="VolumeSnapshot.Name"/>
    public string Name => Claim ?? $"{VolumeSnapshot.Unbound}/{Volume}";

    /// <summary>With whose volumes it is captured. A released volume stays with the namespace of its last claim.</summary>
    public string Namespace =>
        // The name becomes part of a key. A namespace is a DNS label, like the name of a cluster.
        ClusterName.TryParse(BoundTo?.Namespace ?? Content.TextAt("spec", "claimRef", "namespace"), out var label)
            ? $"{label}"
            : VolumeSnapshot.Unbound;

    /// <summary>Its directory on a node; null if it is of another type.</summary>
    public string? Path => Type is "hostPath" or "local" ? Content.TextAt("spec", Type, "path") : null;

    /// <summary>For example <c>local</c>, <c>nfs</c> or <c>csi ebs.csi.aws.com</c>.</summary>
    public string Type =>
        Content.TextAt("spec", "volumeMode") == "Block" ? "block device"
        : Content.TextAt("spec", "csi", "driver") is { } driver ? $"csi {driver}"
        : Content.TextAt("spec", "hostPath", "type") is { Length: > 0 } kind
        && !kind.StartsWith("Directory", StringComparison.Ordinal)
            ? $"hostPath {kind}"
        : Content.ObjectAt("spec")!.Select(member => member.Key).Except(s_settings).FirstOrDefault("unknown");

    /// <summary>Its type, if its files can be reached only while a pod has mounted it; otherwise null.</summary>
    public string? MountedType => Type.Split(' ')[0] is "hostPath" or "local" or "block" ? null : Type;

    public string? StorageClass => Content.TextAt("spec", "storageClassName") is { Length: > 0 } name ? name : null;

    /// <summary>Whether several machines may write to it at once.</summary>
    public bool IsShared =>
        Storage?.Place.StartsWith("nfs ", StringComparison.Ordinal) == true
        || Content.ListAt("spec", "accessModes").Any(mode => mode.AsText() == "ReadWriteMany");

    /// <summary>See <see cref="WaitingLabel"/>.</summary>
    public bool IsWaiting =>
        Terms.SelectMany(term => term.ListAt("matchExpressions")).Any(match => match.TextAt("key") == WaitingLabel);

    public bool HasAffinity => Terms.Count > 0;

    private IList<JsonNode?> Terms => Content.ListAt("spec", "nodeAffinity", "required", "nodeSelectorTerms");

    /// <summary>The one node that its affinity names, whether or not that node exists.</summary>
    public string? NamedNode =>
        (
            from term in Terms
            from match in term.ListAt("matchExpressions").Concat(term.ListAt("matchFields"))
            where match.TextAt("key") is HostnameLabel or "metadata.name" && match.TextAt("operator") == "In"
            from value in match.ListAt("values")
            select value.AsText()
        )
            .Distinct()
            .ToList()
            is [var only]
            ? only
            : null;

    /// <summary>Stands for a volume that no longer exists, while its claim does.</summary>
    public static ClusterVolume Gone(string claim, string volume, string uid, string? storageClass) =>
        new(
            new JsonObject
            {
                ["metadata"] = new JsonObject { ["name"] = volume, ["uid"] = uid },
                ["spec"] = new JsonObject { ["storageClassName"] = storageClass },
            }
        )
        {
            Claim = claim,
        };

    /// <summary>Whether its node affinity allows that node.</summary>
    public bool Allows(JsonObject node) => NodeRules.Allow(Terms, node);

    /// <summary>Whether the other volume is the same storage, or a directory inside it.</summary>
    public bool Covers(ClusterVolume other) =>
        (Storage, other.Storage) is ({ } own, { } theirs)
        && own.Place == theirs.Place
        && NodeDirectories.IsWithin(theirs.Path, own.Path);

    // The handles of csi-driver-nfs contain the volume's name, so they differ even for one directory.
    private (string Place, string Path)? Storage =>
        Path is not null ? ($"node {NamedNode}", Normalize(Path))
        : Content.At("spec", "nfs") is { } nfs ? ($"nfs {nfs.TextAt("server")}", Normalize(nfs.TextAt("path")))
        : Attribute("share") is { } share ? ($"nfs {Attribute("server")}", Normalize($"{share}/{Attribute("subDir")}"))
        : Content.TextAt("spec", "csi", "volumeHandle") is { } handle ? (Type, Normalize(handle))
        : null;

    private string? Attribute(string name) =>
        Content
            .ObjectAt("spec", "csi", "volumeAttributes")
            ?.FirstOrDefault(entry => name.Equals(entry.Key, StringComparison.OrdinalIgnoreCase))
            .Value.AsText();

    private static string Normalize(string? path) =>
        $"/{string.Join('/', (path ?? "").Split('/', StringSplitOptions.RemoveEmptyEntries))}";
}
