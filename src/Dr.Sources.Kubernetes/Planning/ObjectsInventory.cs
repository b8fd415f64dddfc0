using System.Text.Json.Serialization;
using Dr.Modules.Restores;
using Dr.Modules.Topology;

namespace Dr.Sources.Kubernetes.Planning;

/// <summary>
/// The target cluster, and the changes to make to restored objects. The defaults assume a rebuilt, empty cluster whose disks are
/// lost. Contains the locations of secrets, never their values.
/// </summary>
public sealed record ObjectsInventory
{
    /// <summary>Null: the service account of the pod that this runs in.</summary>
    public string? Kubeconfig { get; init; }

    /// <summary>Of the kubeconfig; null: its current one.</summary>
    public string? Context { get; init; }

    /// <summary>Nothing outside of these is restored; empty: everything.</summary>
    public IReadOnlyList<string> Namespaces { get; init; } = [];

    /// <summary>Selectors (see <see cref="Dr.Sources.Kubernetes.Comparison.ObjectSelection"/>), combined with OR. Empty selects everything.</summary>
    public IReadOnlyList<string> Select { get; init; } = [];

    /// <summary>Whether Secrets are restored too, from the etcd snapshot. Set from the command line.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool WithSecrets { get; init; }

    /// <summary>Set by <c>restore</c>. Decides its <see cref="Kind"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsTargeted { get; init; }

    /// <inheritdoc cref="Modules.Sources.ItemRequest.IsElsewhere"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsElsewhere { get; init; }

    /// <summary>Set by the plan of <c>restore --data-only</c>. By Secret: the keys that get their stored values.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>>? DataKeys { get; init; }

    /// <summary>Set by <c>restore</c> if it reads etcd's data. It then takes the place of the selection and of the export.</summary>
    public ResolvedObjects? Resolved { get; init; }

    /// <summary>Set by <c>restore</c> if the user has named the state: its option, such as <c>--from POINT</c>.</summary>
    public string? NamedState { get; init; }

    /// <summary>Set by the plan, for each entry of <see cref="NamespaceMapping"/>.</summary>
    public IReadOnlyList<ClonedNamespace>? Clones { get; init; }

    /// <summary>Set by <c>restore</c>: how long the workloads may take to become ready. Zero reports them as not checked.</summary>
    public TimeSpan? Wait { get; init; }

    /// <summary>Maps a captured namespace to the name under which it is restored; null if all keep their names.</summary>
    public IReadOnlyDictionary<string, string>? NamespaceMapping { get; init; }

    public ExistingMode Existing { get; init; }

    public ReplicaMode Replicas { get; init; }

    public CronJobMode CronJobs { get; init; }

    public JobMode Jobs { get; init; }

    public AddressRule NodePorts { get; init; } = AddressRule.Keep;

    public AddressRule ClusterIPs { get; init; } = AddressRule.Keep;

    public AddressRule LoadBalancers { get; init; } = AddressRule.Keep;

    /// <summary>Maps a captured storage class to the class to use instead.</summary>
    public IReadOnlyDictionary<string, string> StorageClasses { get; init; } = new Dictionary<string, string>();

    public VolumeMode Volumes { get; init; }

    public GateMode Webhooks { get; init; }

    public StatusMode Status { get; init; }

    public RehearsalMode Rehearse { get; init; } = RehearsalMode.Sample;

    /// <summary>Whether held objects are released at the end of the run, after verification.</summary>
    public bool Release { get; init; }

    /// <summary>The number of concurrent requests.</summary>
    public int Connections { get; init; } = 16;

    /// <summary>For messages.</summary>
    public string Place => Kubeconfig is null ? "the cluster of this pod" : $"the cluster of {Kubeconfig}";

    internal ObjectsKind Kind => IsTargeted ? ObjectsKind.Items : ObjectsKind.Whole;

    /// <summary>The hint that names only options of the command that was run.</summary>
    public string Hint(string ofRun, string ofRestore) => IsTargeted ? ofRestore : ofRun;
}

/// <summary>How to treat an object that exists before the run. Objects that every cluster creates itself are always updated.</summary>
public enum ExistingMode
{
    /// <summary>It is left unchanged, and reported if it differs from the captured object.</summary>
    Keep,

    /// <summary>The fields that were captured are set; others stay, and the report says which.</summary>
    Update,

    /// <summary>The captured object takes its place.</summary>
    Replace,
}

/// <summary>How many replicas workloads begin with.</summary>
public enum ReplicaMode
{
    Keep,

    /// <summary>None, until released.</summary>
    Hold,
}

/// <summary>Whether cron jobs start immediately.</summary>
public enum CronJobMode
{
    /// <summary>Suspended until released, so that mail is not sent twice from a restored database.</summary>
    Suspend,
    Keep,
}

/// <summary>Which jobs are restored.</summary>
public enum JobMode
{
    /// <summary>Only unfinished jobs. The same applies to pods without a controller.</summary>
    SkipFinished,

    /// <summary>All; finished ones run once more.</summary>
    All,
}

/// <summary>How volumes are restored.</summary>
public enum VolumeMode
{
    /// <summary>The disks are assumed lost: persistent volumes are skipped, and claims request new ones.</summary>
    Skip,

    /// <summary>The disks still exist: volumes and claims are restored with their bindings.</summary>
    Keep,

    /// <summary>Like <see cref="Skip"/>, but the new volumes get the files of the point before the claims are written.</summary>
    Fill,
}

/// <summary>When to write admission webhooks and aggregated APIs, which can block every later request.</summary>
public enum GateMode
{
    /// <summary>Only if their service has a ready endpoint. The report lists the others.</summary>
    Park,

    /// <summary>Always, after everything else.</summary>
    Write,
}

/// <summary>Whose status is written.</summary>
public enum StatusMode
{
    None,

    /// <summary>The status that the point contains, see docs/reference/objects.md.</summary>
    Custom,
}

/// <summary>How much is tried with <c>dryRun=All</c> before anything is written.</summary>
public enum RehearsalMode
{
    None,

    /// <summary>A few objects of each type. Rejections are reported.</summary>
    Sample,

    /// <summary>Every object. Nothing is written if any would be rejected.</summary>
    All,

    /// <summary>Every object, and nothing else: nothing is written.</summary>
    Only,
}
