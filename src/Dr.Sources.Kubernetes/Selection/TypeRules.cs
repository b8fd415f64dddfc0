using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Selection;

/// <summary>Decides whether a type is exported, before it is listed.</summary>
public static class TypeRules
{
    public static readonly LeftOutRule Subresource = new(
        "subresource",
        "A subresource is part of an object that is already exported, or an action on one."
    );

    public static readonly LeftOutRule Secrets = new(
        "secret",
        "Secrets are never requested; the inventory of references lists the Secrets and keys that each object needs."
    );

    public static readonly LeftOutRule Credentials = new(
        "credential",
        "Login and registration tokens of Rancher 2 and OpenShift are secrets under another name, and are never listed."
    );

    public static readonly LeftOutRule NotListable = new(
        "not-listable",
        "The server cannot list it: it is a one-time request (reviews, bindings), not a stored object."
    );

    public static readonly LeftOutRule NotCreatable = new(
        "not-creatable",
        "The server lists it but does not allow creating it: it is computed (component statuses, metrics)."
    );

    public static readonly LeftOutRule Events = new("event", "Events record what happened and expire automatically.");

    public static readonly LeftOutRule Nodes = new(
        "node",
        "Nodes, their CSI records and volume attachments are created by the kubelets and drivers of the machines that join."
    );

    public static readonly LeftOutRule Revisions = new(
        "controller-revision",
        "Controller revisions are the history that stateful sets and daemon sets keep of themselves."
    );

    public static readonly LeftOutRule CertificateRequests = new(
        "certificate-request",
        "A certificate signing request is processed once; the requester has the certificate."
    );

    public static readonly LeftOutRule ServerRecords = new(
        "server-record",
        "Internal records that the control plane and the storage drivers recreate."
    );

    public static readonly LeftOutRule ServedTwice = new(
        "served-twice",
        "The server serves the same stored objects in another group too, and they are exported under that one."
    );

    public static readonly LeftOutRule Unserved = new(
        "unserved",
        "The server serves no version of this custom type, so its objects cannot be listed."
    );

    private static readonly Dictionary<string, LeftOutRule> s_byName = new(StringComparer.Ordinal)
    {
        ["secrets"] = Secrets,
        ["tokens.management.cattle.io"] = Credentials,
        ["samltokens.management.cattle.io"] = Credentials,
        ["clusterregistrationtokens.management.cattle.io"] = Credentials,
        ["clusterauthtokens.cluster.cattle.io"] = Credentials,
        ["tokens.ext.cattle.io"] = Credentials,
        ["kubeconfigs.ext.cattle.io"] = Credentials,
        ["oauthaccesstokens.oauth.openshift.io"] = Credentials,
        ["oauthauthorizetokens.oauth.openshift.io"] = Credentials,
        ["events"] = Events,
        ["events.events.k8s.io"] = Events,
        ["nodes"] = Nodes,
        ["csinodes.storage.k8s.io"] = Nodes,
        ["volumeattachments.storage.k8s.io"] = Nodes,
        ["controllerrevisions.apps"] = Revisions,
        ["certificatesigningrequests.certificates.k8s.io"] = CertificateRequests,
        ["podcertificaterequests.certificates.k8s.io"] = CertificateRequests,
        ["csistoragecapacities.storage.k8s.io"] = ServerRecords,
        ["ipaddresses.networking.k8s.io"] = ServerRecords,
        ["leasecandidates.coordination.k8s.io"] = ServerRecords,
        ["resourceslices.resource.k8s.io"] = ServerRecords,
        ["storageversions.internal.apiserver.k8s.io"] = ServerRecords,
    };

    public static IReadOnlyList<LeftOutRule> All { get; } =
    [
        Subresource,
        Secrets,
        Credentials,
        NotListable,
        NotCreatable,
        Events,
        Nodes,
        Revisions,
        CertificateRequests,
        ServerRecords,
        ServedTwice,
        Unserved,
    ];

    /// <summary>Whether the cluster creates all objects of the type for itself.</summary>
    public static bool IsOfRecords(ResourceType type) =>
        s_byName.TryGetValue(type.Name, out var rule) && rule != Secrets && rule != Credentials;

    /// <summary>Null if the type is listed.</summary>
    public static LeftOutRule? Why(ResourceType type) =>
        type.Plural.Contains('/', StringComparison.Ordinal) ? Subresource
        : s_byName.TryGetValue(type.Name, out var rule) ? rule
        : !type.Allows("list") || !type.Allows("get") ? NotListable
        : !type.Allows("create") ? NotCreatable
        : null;
}
