using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Model;

/// <summary>Types of the core group, which every server serves.</summary>
public static class CoreTypes
{
    public static ResourceType Namespaces { get; } = new("", "v1", "Namespace", "namespaces", false);

    public static ResourceType Nodes { get; } = new("", "v1", "Node", "nodes", false);

    public static ResourceType Secrets { get; } = new("", "v1", "Secret", "secrets", true);

    public static ResourceType Services { get; } = new("", "v1", "Service", "services", true);

    public static ResourceType Claims { get; } = new("", "v1", "PersistentVolumeClaim", "persistentvolumeclaims", true);

    public static ResourceType Volumes { get; } = new("", "v1", "PersistentVolume", "persistentvolumes", false);
}
