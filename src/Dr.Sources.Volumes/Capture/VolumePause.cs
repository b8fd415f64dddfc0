using Dr.Infrastructure.Yaml;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Selects volumes whose pods are frozen for a moment if their files never stop changing.</summary>
/// <param name="Key">Its place in dr.yaml, for messages.</param>
/// <param name="Timeout">After this time the node thaws them.</param>
internal sealed record VolumePause(string Key, VolumeSelector Selector, TimeSpan Timeout)
{
    public static VolumePause Bind(YamlSection section) =>
        new(
            section.Name,
            VolumeSelector.Bind(section),
            section.Optional("timeout", VolumeOptions.Timeout, TimeSpan.FromSeconds(10))
        );
}
