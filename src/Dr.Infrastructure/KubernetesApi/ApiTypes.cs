namespace Dr.Infrastructure.KubernetesApi;

/// <summary>The built-in types that Dr uses by name.</summary>
public static class ApiTypes
{
    public static readonly ResourceType Namespaces = Of("", "Namespace", false);
    public static readonly ResourceType Nodes = Of("", "Node", false);
    public static readonly ResourceType Volumes = Of("", "PersistentVolume", false);
    public static readonly ResourceType Claims = Of("", "PersistentVolumeClaim", true);
    public static readonly ResourceType ConfigMaps = Of("", "ConfigMap", true);
    public static readonly ResourceType Endpoints = Of("", "Endpoints", true);
    public static readonly ResourceType Events = Of("", "Event", true);
    public static readonly ResourceType Pods = Of("", "Pod", true);
    public static readonly ResourceType Quotas = Of("", "ResourceQuota", true);
    public static readonly ResourceType Secrets = Of("", "Secret", true);
    public static readonly ResourceType Accounts = Of("", "ServiceAccount", true);
    public static readonly ResourceType Services = Of("", "Service", true);
    public static readonly ResourceType MutatingWebhooks = Of(
        "admissionregistration.k8s.io",
        "MutatingWebhookConfiguration",
        false
    );
    public static readonly ResourceType ValidatingWebhooks = Of(
        "admissionregistration.k8s.io",
        "ValidatingWebhookConfiguration",
        false
    );
    public static readonly ResourceType Definitions = Of("apiextensions.k8s.io", "CustomResourceDefinition", false);
    public static readonly ResourceType ApiServices = Of("apiregistration.k8s.io", "APIService", false);
    public static readonly ResourceType DaemonSets = Of("apps", "DaemonSet", true);
    public static readonly ResourceType Deployments = Of("apps", "Deployment", true);
    public static readonly ResourceType ReplicaSets = Of("apps", "ReplicaSet", true);
    public static readonly ResourceType StatefulSets = Of("apps", "StatefulSet", true);
    public static readonly ResourceType AccessReviews = Of("authorization.k8s.io", "SelfSubjectAccessReview", false);
    public static readonly ResourceType CronJobs = Of("batch", "CronJob", true);
    public static readonly ResourceType Jobs = Of("batch", "Job", true);
    public static readonly ResourceType SigningRequests = Of("certificates.k8s.io", "CertificateSigningRequest", false);
    public static readonly ResourceType Leases = Of("coordination.k8s.io", "Lease", true);
    public static readonly ResourceType EndpointSlices = Of("discovery.k8s.io", "EndpointSlice", true);
    public static readonly ResourceType CsiNodes = Of("storage.k8s.io", "CSINode", false);
    public static readonly ResourceType StorageClasses = Of("storage.k8s.io", "StorageClass", false);
    public static readonly ResourceType Attachments = Of("storage.k8s.io", "VolumeAttachment", false);

    private static ResourceType Of(string group, string kind, bool isNamespaced) =>
        new(
            group,
            "v1",
            kind,
            kind.ToLowerInvariant()
                + (
                    kind.EndsWith("ss") ? "es"
                    : kind.EndsWith('s') ? ""
                    : "s"
                ),
            isNamespaced
        );
}
