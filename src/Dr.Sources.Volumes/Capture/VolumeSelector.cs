using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Yaml;
using Dr.Sources.Volumes.Cluster;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Selects the volumes that meet all its conditions.</summary>
/// <param name="Labels">Of the claim or of the PersistentVolume.</param>
internal sealed record VolumeSelector(
    string? Namespace,
    string? Claim,
    string? Volume,
    string? StorageClass,
    IReadOnlyDictionary<string, string> Labels
)
{
    public static VolumeSelector Bind(YamlSection section)
    {
        var labels = section.SectionOrEmpty("labels");
        var selector = new VolumeSelector(
            section.OptionalText("namespace"),
            section.OptionalText("claim"),
            section.OptionalText("volume"),
            section.OptionalText("storageClass"),
            labels.Keys.ToDictionary(key => key, labels.RequiredText)
        );
        if (selector is { Namespace: null, Claim: null, Volume: null, StorageClass: null, Labels.Count: 0 })
        {
            section.Problem(
                $"'{section.Name}' must hold at least one of namespace, claim, volume, storageClass and labels"
            );
        }

        return selector;
    }

    public bool Matches(ClusterVolume volume) =>
        (Namespace is null || Namespace == volume.Claim?.Split('/')[0])
        && (Claim is null || Claim == volume.Claim?.Split('/')[1])
        && (Volume is null || Volume == volume.Volume)
        && (StorageClass is null || StorageClass == volume.Content.TextAt("spec", "storageClassName"))
        && Labels.All(label => volume.Labels.GetValueOrDefault(label.Key) == label.Value);
}
