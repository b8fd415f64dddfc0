using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Clones;
using Dr.Sources.Kubernetes.Model;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Names what an application in another cluster would share with its original, if that still runs. Pure.</summary>
internal static class SharedTargets
{
    private const int MaxNamed = 20;

    /// <param name="objects">As they will be in the target, with their Secrets.</param>
    public static IEnumerable<Decision> Of(IReadOnlyList<ServedObject> objects)
    {
        var spaces = objects
            .Where(item => item.Name.Namespace is not null)
            .GroupBy(item => item.Name.Namespace!, item => item.Name)
            .Select(names => new ClonedNamespace(
                names.Key,
                names.Key,
                [.. names.Where(name => name.Type == ApiTypes.Services).Select(name => name.Name)]
            ));
        var links = new CloneLinks([.. spaces], new Dictionary<string, ObjectName>());
        var archiving = new WalArchiving(name => objects.FirstOrDefault(item => item.Name == name)?.Content);
        var shared = new List<string?>();
        foreach (
            var (name, content) in objects.Where(item =>
                item.Name.Namespace is not null && HelmRecord.Of(item.Content) is null
            )
        )
        {
            shared.AddRange(OfObject(name, content, archiving));
            if (IsReadByPods(name, content))
            {
                _ = links.Inspect(name, content);
            }
        }

        shared.AddRange(
            links
                .Outside.Where(pair => !pair.Key.Contains(".svc", StringComparison.Ordinal))
                .Select(pair => $"{pair.Key} ({pair.Value})")
        );
        var named = shared.OfType<string>().ToList();
        if (named.Count > 0)
        {
            var more = named.Count > MaxNamed ? $", and {named.Count - MaxNamed} more" : "";
            yield return new(
                "both clusters would write to",
                string.Join(", ", named.Take(MaxNamed)) + more,
                "if the old one still runs; stop it, or change these first"
            );
        }
    }

    private static bool IsReadByPods(ObjectName name, JsonObject content) =>
        name.Type != ApiTypes.Claims
        && name.Type != ApiTypes.Services
        && !Collisions.IsRoute(name.Type)
        && content.TextAt("type")?.StartsWith("kubernetes.io/docker", StringComparison.Ordinal) != true;

    private static IEnumerable<string?> OfObject(ObjectName name, JsonObject content, WalArchiving archiving) =>
        [
            Collisions.IsRoute(name.Type)
                ? $"the DNS names and certificates of {Collisions.HostsOf(content)} ({name})"
                : null,
            name.Type == ApiTypes.Services
            && (Collisions.ExternalAddress(content) ?? content.At("spec", "externalName")) is not null
                ? $"the external address of {name}"
                : null,
            archiving.Inspect(name, content) is null ? null : $"the WAL archive of {name}",
            Collisions.SharedVolumeOf(content, ofOtherCluster: true) is { } volume
                ? $"the volume {volume} of {name}"
                : null,
            name.Type.Kind == "CronJob" && !content.IsTrueAt("spec", "suspend") ? $"whatever {name} changes" : null,
        ];
}
