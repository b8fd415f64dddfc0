using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Clones;
using Dr.Sources.Kubernetes.Leaks;

namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>Moves objects into other namespaces, with their references to their own namespace. Pure.</summary>
public sealed partial class NamespaceMapping(
    IReadOnlyDictionary<string, string>? names,
    IReadOnlyList<ClonedNamespace>? clones = null
)
{
    private const string NameLabel = "kubernetes.io/metadata.name";
    private const string HelmAnnotation = "meta.helm.sh/release-namespace";

    /// <exception cref="FormatException">The text is not a valid name. The message is for the user.</exception>
    public static string CheckName(string text) =>
        DnsLabel().IsMatch(text)
            ? text
            : throw new FormatException(
                $"'{text}' is not a valid namespace: use up to 63 lower-case letters, digits and hyphens"
            );

    public ObjectName Of(ObjectName name) =>
        names is null ? name
        : name.Type == ApiTypes.Namespaces ? name with { Name = Of(name.Name)! }
        : name with { Namespace = Of(name.Namespace) };

    public string? Of(string? space) => space is null ? null : names?.GetValueOrDefault(space) ?? space;

    /// <summary>Whether the object was captured in a namespace that another one is to become.</summary>
    public bool IsDisplaced(ObjectName name) =>
        (name.Type == ApiTypes.Namespaces ? name.Name : name.Namespace) is { } space
        && names?.ContainsKey(space) == false
        && names.Values.Contains(space);

    /// <param name="content">Is modified.</param>
    /// <returns>Its name in the target.</returns>
    public ObjectName Apply(ObjectName name, JsonObject content)
    {
        var mapped = Of(name);
        if (mapped == name)
        {
            return name;
        }

        var metadata = content.ObjectAt("metadata")!;
        Rename(metadata, name.Namespace is null ? "name" : "namespace");
        Rename(metadata.ObjectAt("annotations"), HelmAnnotation);
        // It names the old namespace, and kubectl would compute its next patch from that.
        metadata.RemoveWithin("annotations", LeakScanner.LastApplied);
        RenameInSelectors(name.Type.Name == "configmaps" || name.Type == ApiTypes.Secrets ? null : content);
        if (name.Type.Name == "rolebindings.rbac.authorization.k8s.io")
        {
            content.ListAt("subjects").OfType<JsonObject>().ToList().ForEach(RenameSubject);
        }

        PodAddresses.Remove(name, content);
        Setting.In(name.Type, content).ForEach(setting => setting.Redirect(clones ?? []));
        return mapped;
    }

    private void RenameSubject(JsonObject subject)
    {
        Rename(subject, "namespace");
        if (subject.TextAt("name")?.Split(':') is ["system", "serviceaccount" or "serviceaccounts", _, ..] parts)
        {
            parts[2] = Of(parts[2])!;
            subject["name"] = string.Join(':', parts);
        }
    }

    // Network policies and pod affinities select a namespace by this label.
    private void RenameInSelectors(JsonNode? node)
    {
        if (node is JsonObject parent)
        {
            Rename(parent, NameLabel);
            if (parent.TextAt("key") == NameLabel && parent["values"] is JsonArray values)
            {
                parent["values"] = new JsonArray([.. values.Select(value => JsonValue.Create(Of(value.AsText())))]);
            }
        }

        foreach (
            var child in node is JsonObject members ? members.Select(member => member.Value) : node as JsonArray ?? []
        )
        {
            RenameInSelectors(child);
        }
    }

    private void Rename(JsonObject? parent, string key)
    {
        if (parent.TextAt(key) is { } space)
        {
            parent![key] = Of(space);
        }
    }

    [GeneratedRegex(@"^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?\z", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex DnsLabel();
}
