using System.Text;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.KubernetesApi.Yaml;
using Dr.Sources.Kubernetes.Leaks;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Browsing;

/// <summary>A served object as a patch shows it. Pure.</summary>
public static class ObjectText
{
    /// <summary>False for Secrets, and for the types that hold tokens.</summary>
    public static bool MayBeShown(ResourceType type) =>
        TypeRules.Why(type) is var rule && rule != TypeRules.Secrets && rule != TypeRules.Credentials;

    /// <summary>YAML without the server's fields, and with suspected secrets redacted.</summary>
    /// <param name="served">Is modified.</param>
    public static string Of(ObjectName name, JsonObject served)
    {
        Stripping.Strip(name.Type, served);
        // It repeats every change, on one long line.
        served.ObjectAt("metadata")?.RemoveWithin("annotations", LeakScanner.LastApplied);
        LeakScanner.Scan(name, served, LeakPolicy.Redact);
        return Encoding.UTF8.GetString(ObjectYaml.ToUtf8(served));
    }
}
