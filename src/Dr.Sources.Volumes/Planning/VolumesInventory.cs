using System.Text.Json.Serialization;
using Dr.Infrastructure.Yaml;
using Dr.Recovery;
using Dr.Sources.Volumes.Cluster;

namespace Dr.Sources.Volumes.Planning;

/// <summary>The <c>volumes:</c> section of an inventory.</summary>
public sealed record VolumesInventory
{
    /// <summary>By node: the host that gets its volumes. A host of the same name needs no entry.</summary>
    public IReadOnlyDictionary<string, string> Nodes { get; init; } = new Dictionary<string, string>();

    /// <summary>Null to use the administrator's kubeconfig of a kubeadm control plane.</summary>
    public string? Kubeconfig { get; init; }

    /// <summary>Of the kubeconfig; null for its current one.</summary>
    public string? Context { get; init; }

    /// <summary>Set by <c>restore</c>, whose inventory has no hosts: the plan adds the nodes that it needs.</summary>
    public NodeLogin? Login { get; init; }

    /// <summary>Whether a directory that holds data is left as it is.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool KeepsFiles { get; init; }

    /// <inheritdoc cref="Modules.Sources.ItemRequest.IsElsewhere"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsElsewhere { get; init; }

    /// <summary>Set by the plan: the files that the run replaces go into its own folder, and not into the store.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool StoresInRun { get; init; }

    /// <summary>The entries of <c>--select</c>; empty for all volumes.</summary>
    public IReadOnlyList<string> Select { get; init; } = [];

    /// <summary>Volumes that are not restored, each as <c>NAMESPACE/CLAIM</c>.</summary>
    public IReadOnlyList<string> Exclude { get; init; } = [];

    /// <summary>In a rebuild: the namespaces that get their files first.</summary>
    public IReadOnlyList<string> Order { get; init; } = [];

    /// <summary>In a rebuild: the storage classes whose volumes are lost. Their claims get new volumes, with the files of the point.</summary>
    public IReadOnlyList<string> Refill { get; init; } = [];

    /// <summary>In a rebuild: the storage classes whose volumes have survived, and are left as they are.</summary>
    public IReadOnlyList<string> Reattach { get; init; } = [];

    /// <summary>By storage class in <see cref="Refill"/>: the one that provides the new volumes.</summary>
    public IReadOnlyDictionary<string, string> StorageClasses { get; init; } = new Dictionary<string, string>();

    /// <summary>Of the pod that mounts a volume; null for the nodes' pause image.</summary>
    public string? HelperImage { get; init; }

    /// <summary>How long that pod may take to start, which includes waiting for the driver; null for the default.</summary>
    public TimeSpan? MountTimeout { get; init; }

    /// <summary>How long the databases may take to serve; null for the default. With 0, they are not queried.</summary>
    public TimeSpan? Wait { get; init; }

    /// <summary>Set by a proof: the repository is checked, and a sample is restored into the run's folder.</summary>
    public bool? IsSample { get; init; }

    /// <summary>For that proof: a new folder for restic's cache, which the check of the databases uses too.</summary>
    public string? Cache { get; init; }

    /// <summary>For that proof: the bytes that the bandwidth allows it to read; null if unlimited.</summary>
    public long? ReadLimit { get; init; }

    internal static VolumesInventory Bind(YamlSection section, IReadOnlyList<HostEntry> hosts)
    {
        var nodes = section.SectionOrEmpty("nodes");
        var classes = section.SectionOrEmpty("storageClasses");
        var inventory = new VolumesInventory
        {
            Nodes = nodes.Keys.ToDictionary(node => node, nodes.RequiredText),
            Kubeconfig = section.OptionalPath("kubeconfig"),
            Exclude = section.Values("exclude", YamlValues.Text),
            Order = section.Values("order", YamlValues.Text),
            Refill = section.Values("refill", YamlValues.Text),
            Reattach = section.Values("reattach", YamlValues.Text),
            StorageClasses = classes.Keys.ToDictionary(name => name, classes.RequiredText),
            HelperImage = section.OptionalText("helperImage"),
            MountTimeout = section.Optional<TimeSpan?>("mountTimeout", text => YamlValues.Duration(text), null),
            Wait = section.Optional<TimeSpan?>("wait", text => YamlValues.Duration(text), null),
        };
        foreach (var name in inventory.Refill.Intersect(inventory.Reattach))
        {
            section.Problem("reattach", $"names {name}, which 'refill' names too");
        }

        foreach (var name in inventory.StorageClasses.Keys.Except(inventory.Refill))
        {
            classes.Problem(name, "is not listed under 'refill'");
        }

        foreach (var (node, host) in inventory.Nodes.Where(pair => hosts.All(host => host.Name != pair.Value)))
        {
            nodes.Problem(node, $"names {host}, which is not a host of this inventory");
        }

        return inventory;
    }
}
