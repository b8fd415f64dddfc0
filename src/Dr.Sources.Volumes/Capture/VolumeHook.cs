using Dr.Errors;
using Dr.Infrastructure.Yaml;
using Dr.Sources.Volumes.Cluster;

namespace Dr.Sources.Volumes.Capture;

/// <summary>The commands that run in a volume's pod before and after the copy. An empty command is not run.</summary>
/// <param name="Key">Its place in dr.yaml, for messages.</param>
/// <param name="Container">Null for the pod's first container.</param>
/// <param name="Timeout">For each command.</param>
internal sealed record VolumeHook(
    string Key,
    VolumeSelector Selector,
    string? Container,
    IReadOnlyList<string> Before,
    IReadOnlyList<string> After,
    TimeSpan Timeout
)
{
    public static VolumeHook Bind(YamlSection section)
    {
        var hook = new VolumeHook(
            section.Name,
            VolumeSelector.Bind(section),
            section.OptionalText("container"),
            section.Values("before", text => text),
            section.Values("after", text => text),
            section.Optional("timeout", VolumeOptions.Timeout, TimeSpan.FromMinutes(5))
        );
        if (hook is { Before: [], After: [] })
        {
            section.Problem(
                $"'{section.Name}' must hold 'before', 'after' or both, each a list such as [sh, -c, sync]"
            );
        }

        return hook;
    }

    /// <summary>The id of the container in which the commands run; null if no pod uses the volume, so that nothing writes to it.</summary>
    /// <exception cref="SourceUnavailableException">A pod uses the volume, and the container is not running.</exception>
    public string? ContainerIn(IReadOnlyList<ClusterPod> pods) =>
        pods.Count == 0
            ? null
            : pods.Select(pod =>
                    pod.Containers.FirstOrDefault(container => Container is null || container.Name == Container)?.Id
                )
                .FirstOrDefault(id => id?.Contains("://", StringComparison.Ordinal) == true)
                ?? throw new SourceUnavailableException(
                    $"its hook cannot run: the {(Container is null ? "first container" : $"container {Container}")} of the pod {pods[0].Name} is not running",
                    $"fix the pod, or correct {Key}.container in dr.yaml"
                );
}
