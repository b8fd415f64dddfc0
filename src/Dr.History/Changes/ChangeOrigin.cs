using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.History.Changes;

/// <summary>What an object says about who writes it. Of an encrypted one, only the name is known.</summary>
internal sealed partial record ChangeOrigin
{
    private static readonly byte[] s_restore = Encoding.UTF8.GetBytes(ApiWrite.FieldManager);

    /// <summary>For a key or a table.</summary>
    public static ChangeOrigin Unknown { get; } = new();

    public string? Uid { get; init; }

    /// <summary>The uid of the controller of a pod; null for another object.</summary>
    public string? PodOwner { get; init; }

    /// <summary>Kubernetes derives it from other objects.</summary>
    public bool IsDerived { get; init; }

    /// <summary>For a claim or a volume, whether Kubernetes has bound it.</summary>
    public bool IsBound { get; init; }

    /// <summary>The Helm release that it belongs to or records, as <c>NAMESPACE/NAME</c>.</summary>
    public string? Release { get; init; }

    /// <summary>Null unless it is a record of Helm.</summary>
    public int? Revision { get; init; }

    /// <summary>That of a record; null if it is encrypted.</summary>
    public string? Status { get; init; }

    public bool IsHook { get; init; }

    public bool IsEncrypted { get; init; }

    public bool IsRestored { get; init; }

    public static ChangeOrigin Of(ObjectName name, StoredValue value, ReadOnlySpan<byte> bytes)
    {
        var outline = value.Outline ?? [];
        var record = name.Type.Name is "secrets" or "configmaps" ? RecordName().Match(name.Name) : Match.Empty;
        return new()
        {
            Uid = value.Uid,
            PodOwner =
                name.Type.Name == "pods"
                    ? OwnerReference.Of(outline).FirstOrDefault(owner => owner.Controller)?.Uid
                    : null,
            IsDerived = name.Type.Name switch
            {
                // Users cordon and label nodes, and approve requests.
                "nodes" or "certificatesigningrequests.certificates.k8s.io" => false,
                // Before Kubernetes 1.33, only the field manager shows that.
                "endpoints" when bytes.IndexOf("kube-controller-manager"u8) >= 0 || bytes.IndexOf("k3s"u8) >= 0 => true,
                _ => ClusterRecords.Have(name, outline),
            },
            IsBound = name.Type.Name switch
            {
                "persistentvolumeclaims" => bytes.IndexOf("pv.kubernetes.io/bind-completed"u8) >= 0,
                "persistentvolumes" => bytes.IndexOf("pv.kubernetes.io/bound-by-controller"u8) >= 0,
                _ => false,
            },
            Release = record.Success
                ? $"{name.Namespace}/{record.Groups["release"].Value}"
                : HelmRecord.ReleaseOf(outline),
            Revision = record.Success ? int.Parse(record.Groups["revision"].Value, CultureInfo.InvariantCulture) : null,
            Status = HelmRecord.Of(outline)?.Status,
            IsHook = outline.Annotation("helm.sh/hook") is not null,
            IsEncrypted = value.IsEncrypted,
            IsRestored = bytes.IndexOf(s_restore) >= 0,
        };
    }

    [GeneratedRegex(@"^sh\.helm\.release\.v1\.(?<release>.+)\.v(?<revision>[0-9]{1,9})$")]
    private static partial Regex RecordName();
}
