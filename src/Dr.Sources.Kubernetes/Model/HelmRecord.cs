using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Model;

/// <summary>One revision of a Helm release, as the labels of its Secret or ConfigMap describe it.</summary>
/// <param name="Release">As <c>NAMESPACE/NAME</c>.</param>
public sealed record HelmRecord(string Release, string Status)
{
    /// <summary>Whether <c>helm uninstall</c> has marked it.</summary>
    public bool IsRemoval => Status is "uninstalling" or "uninstalled";

    /// <summary>Whether an upgrade or a rollback is in progress, which deletes the objects that the chart no longer has.</summary>
    public bool IsDeploying => Status is "pending-upgrade" or "pending-rollback";

    /// <summary>Null if the object is no such record.</summary>
    public static HelmRecord? Of(JsonObject content) =>
        content.Label("owner") == "helm" && (content.Label("name"), content.Label("status")) is ({ } name, { } status)
            ? new($"{content.TextAt("metadata", "namespace")}/{name}", status)
            : null;

    /// <summary>The release that has deployed an object; null if none has.</summary>
    public static string? ReleaseOf(JsonObject content) =>
        content.Annotation("meta.helm.sh/release-name") is { } name
            ? $"{content.Annotation("meta.helm.sh/release-namespace")}/{name}"
            : null;
}
