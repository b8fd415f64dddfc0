using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Clones;

/// <summary>Finds the settings with which a clone of PostgreSQL would write to the WAL archive of its original. Pure.</summary>
/// <param name="find">Returns a ConfigMap or a Secret of the clone, or null.</param>
internal sealed partial class WalArchiving(Func<ObjectName, JsonObject?> find)
{
    /// <returns>Why the workload or custom resource must not run, without any value of it; null if it has no such setting.</returns>
    public string? Inspect(ObjectName name, JsonObject content)
    {
        var setting =
            name.Type.Name == CloudNativePg.Clusters
                ? CloudNativePg.FindArchive(content)
                : ContainersOf(content).SelectMany(container => SettingsOf(name, container)).FirstOrDefault();
        return setting is null ? null : $"its {setting} may lead to the WAL archive of the original";
    }

    // A custom resource may have the variables for its pods in its spec.
    private static IEnumerable<JsonNode?> ContainersOf(JsonObject content) =>
        PodSpecs
            .In(content)
            .SelectMany(pod => pod.Spec.ListAt("containers").Concat(pod.Spec.ListAt("initContainers")))
            .Append(content.At("spec"));

    private IEnumerable<string> SettingsOf(ObjectName workload, JsonNode? container)
    {
        var variables = VariablesOf(workload, container).Where(variable => variable.Value != "").ToList();
        var words = container.ListAt("command").Concat(container.ListAt("args")).Select(word => word.AsText());
        var text = string.Join('\n', words.Concat(variables.Select(variable => $"{variable.Name}={variable.Value}")));
        var buckets = variables.Select(variable => variable.Name).Where(name => Bucket().IsMatch(name));
        var archivers = Archiver()
            .Matches(text)
            .Where(match => !NoArchive().IsMatch(match.Groups["value"].Value))
            .Select(match => match.Groups["name"].Value);
        return buckets.Concat(archivers);
    }

    /// <returns>A value is null if it is unknown.</returns>
    private IEnumerable<(string Name, string? Value)> VariablesOf(ObjectName workload, JsonNode? container)
    {
        foreach (var variable in container.ListAt("env"))
        {
            var value = variable.At("valueFrom") is null ? variable.TextAt("value") ?? "" : null;
            yield return (variable.TextAt("name") ?? "", value);
        }

        foreach (var source in container.ListAt("envFrom"))
        {
            var type = source.At("secretRef") is null ? ApiTypes.ConfigMaps : ApiTypes.Secrets;
            var name = (source.At("secretRef") ?? source.At("configMapRef")).TextAt("name") ?? "";
            foreach (var setting in Setting.In(type, find(new(type, workload.Namespace, name)) ?? []))
            {
                yield return (source.TextAt("prefix") + setting.Key, setting.Text);
            }
        }
    }

    // Those of Spilo, WAL-G and WAL-E. With CLONE_ or STANDBY_ before it, a bucket is only read.
    [GeneratedRegex("^(WAL_[A-Z0-9]+_BUCKET|WAL[EG]_[A-Z0-9]+_PREFIX)$")]
    private static partial Regex Bucket();

    [GeneratedRegex("""(?<name>archive[_-](command|library))["']? *[=:] *(?=(?<value>.*))""", RegexOptions.IgnoreCase)]
    private static partial Regex Archiver();

    [GeneratedRegex("""^(?<quote>["']?)(|:|(/usr)?(/bin/)?true|exit 0|cd \.)\k<quote>($|[,}]| +-)""")]
    private static partial Regex NoArchive();
}
