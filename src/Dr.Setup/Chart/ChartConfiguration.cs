using System.Text;
using System.Text.Json.Nodes;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.KubernetesApi.Yaml;
using Dr.Infrastructure.Yaml;
using Dr.Recovery;
using Dr.Setup.Discovery;

namespace Dr.Setup.Chart;

/// <summary>Writes the dr.yaml of a release: what discovery has found, with the chart's value <c>config</c> on top. Pure.</summary>
/// <param name="Values">That value, as YAML.</param>
/// <param name="Recovery">The recipient of the identity in the safe.</param>
/// <param name="Prover">The recipient of the identity in the cluster.</param>
/// <param name="Trusted">The names of the public keys in the Secret.</param>
public sealed record ChartConfiguration(
    HelmRelease Release,
    string Values,
    string Recovery,
    string Prover,
    IReadOnlyList<string> Trusted
)
{
    private const string Where = "the value `config`";

    // An entry that the user adds must not displace Dr's own.
    private static readonly string[] s_extendedLists = ["recipients", "exclude", "trusted"];

    /// <exception cref="DrException">The values have several clusters (<see cref="ErrorCode.Usage"/>).</exception>
    public string For(DiscoveredCluster cluster)
    {
        var values = YamlJson.ReadObject(Values, Where);
        if (values.ListAt("clusters").Count > 1)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"{Where} has several clusters, but with `recipient` a release protects only its own",
                "install the chart into each cluster"
            );
        }

        var own = Discover(cluster);
        // At the top level, it yields to the user's schedule in either place.
        own.Remove("schedule", out var schedule);
        Merge(own, values.ListAt("clusters").FirstOrDefault() as JsonObject ?? []);
        values["clusters"] = new JsonArray(own);
        var root = new JsonObject
        {
            [HelmRelease.Key] = $"{Release}",
            ["schedule"] = schedule,
            ["signing"] = new JsonObject
            {
                ["trusted"] = new JsonArray([.. Trusted.Select(name => JsonValue.Create($"keys/{name}"))]),
            },
        };
        Merge(root, values);
        return Encoding.UTF8.GetString(ObjectYaml.ToUtf8(root));
    }

    private static void Merge(JsonObject target, JsonObject changes)
    {
        foreach (var (key, value) in changes)
        {
            if (target[key] is JsonObject section && value is JsonObject inner)
            {
                Merge(section, inner);
            }
            else if (target[key] is JsonArray list && value is JsonArray more && s_extendedLists.Contains(key))
            {
                var added = more.Where(item => !list.Any(known => JsonNode.DeepEquals(known, item))).ToList();
                added.ForEach(item => list.Add(item?.DeepClone()));
            }
            else
            {
                target[key] = value?.DeepClone();
            }
        }
    }

    private JsonObject Discover(DiscoveredCluster cluster)
    {
        // Sorted, so that a control plane which is down for a moment does not change the text and restart the service.
        cluster = cluster with
        {
            ControlPlanes = [.. cluster.ControlPlanes.Order(StringComparer.Ordinal)],
            EtcdEndpoints = [.. cluster.EtcdEndpoints.Order(StringComparer.Ordinal)],
        };
        var login = new SshAccess("") { DaemonSet = Release.DaemonSet };
        var text = new ConfigurationText(
            ClusterName.Parse("production"),
            cluster,
            login,
            new(null, ""),
            Recovery,
            Prover
        )
        {
            IsInCluster = true,
        };
        var found = YamlJson.ReadObject($"{text}", Where).ListAt("clusters")[0]!.DeepClone().AsObject();
        found["objects"] = new JsonObject { ["inCluster"] = true };
        // It has only caches and sandboxes.
        found["volumes"]!["exclude"] = new JsonArray(
            new JsonObject { ["claim"] = $"{Release.Namespace}/{Release.Name}-state" }
        );
        return found;
    }
}
