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
    private static readonly string[] s_conditions = ["namespace", "claim", "volume", "storageClass", "labels"];

    /// <summary>Its place in dr.yaml, for messages.</summary>
    public string Key { get; private init; } = "";

    public static VolumeSelector Bind(YamlSection section)
    {
        // Without that condition, the selector would match more than the user has meant.
        foreach (var empty in s_conditions.Intersect(section.Keys).Where(key => !section.Has(key)))
        {
            section.Problem(empty, "is empty: give it a value, or remove it to select by the other conditions alone");
        }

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

        return selector.WithClaimSplit(section) with
        {
            Key = section.Name,
        };
    }

    public bool Matches(ClusterVolume volume) =>
        (Namespace is null || Namespace == volume.BoundTo?.Namespace)
        && (Claim is null || Claim == volume.BoundTo?.Name)
        && (Volume is null || Volume == volume.Volume)
        && (StorageClass is null || StorageClass == volume.Content.TextAt("spec", "storageClassName"))
        && Labels.All(label => volume.Labels.GetValueOrDefault(label.Key) == label.Value);

    // Dr itself prints a claim as NAMESPACE/CLAIM.
    private VolumeSelector WithClaimSplit(YamlSection section)
    {
        switch (Claim?.Split('/'))
        {
            case null or [[_, ..]]:
                return this;
            case [[_, ..] space, [_, ..] name] when (Namespace ?? space) == space:
                return this with { Namespace = space, Claim = name };
            default:
                section.Problem("claim", "must be NAME or NAMESPACE/NAME, and agree with 'namespace'");
                return this;
        }
    }
}
