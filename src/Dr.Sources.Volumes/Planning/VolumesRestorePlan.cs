using System.Text.Json.Serialization;
using Dr.Findings;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>Where each volume is restored.</summary>
/// <param name="IsRebuild">The run restores the cluster too. Otherwise the cluster is running.</param>
/// <param name="Homeless">Volumes whose node has no host in the inventory.</param>
public sealed record VolumesRestorePlan(
    bool IsRebuild,
    IReadOnlyList<VolumeTarget> Targets,
    IReadOnlyList<VolumeSnapshot> Homeless
)
{
    /// <summary>The volumes that are restored through a pod that mounts them.</summary>
    public IReadOnlyList<VolumeFill> Fills { get; init; } = [];

    /// <summary>In a rebuild: the names of the PersistentVolumes whose storage has survived, according to the inventory.</summary>
    public IReadOnlyList<string> Reattached { get; init; } = [];

    /// <summary>Volumes that were asked for and cannot be restored. The subject of each finding is the volume.</summary>
    public IReadOnlyList<Finding> Skipped { get; init; } = [];

    /// <summary>What is doubtful about volumes that are restored.</summary>
    public IReadOnlyList<Finding> Warnings { get; init; } = [];

    /// <summary>Whether a directory that holds data is left as it is, also in a running cluster.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool KeepsFiles { get; init; }

    /// <summary>How many released volumes are left out because another volume has their directory.</summary>
    public int Superseded { get; init; }

    /// <summary>Empty in a plan of an earlier release.</summary>
    public IReadOnlyList<PlannedDatabase> Databases { get; init; } = [];

    /// <summary>By the name of its snapshot: each volume whose present files the run stores. Empty in a plan of an earlier release.</summary>
    public IReadOnlyDictionary<string, VolumeWrite> Writes { get; init; } = new Dictionary<string, VolumeWrite>();

    /// <summary>Of the link from the store; null if no proof has measured it.</summary>
    public double? BytesPerSecond { get; init; }

    public List<string> ClaimsInPlace() =>
        [.. Writes.Values.Where(write => write.IsInPlace).Select(write => write.Claim)];

    public bool IsInPlace(VolumeSnapshot snapshot) => Writes.GetValueOrDefault(snapshot.Name) is { IsInPlace: true };

    /// <summary>Null unless a stored log decides the moment of a database on that volume.</summary>
    public PlannedLog? LogOf(string volume) =>
        Databases
            .Where(database => database.Volumes.Contains(volume))
            .Select(database => database.Log)
            .OfType<PlannedLog>()
            .MinBy(log => log.Reached);

    /// <summary>Whether it has nothing but one database that its log brings up to date.</summary>
    public bool HasOnlyLogged(string volume) =>
        Databases.Where(database => database.Volumes.Contains(volume)).ToList() is [{ Log: not null } only]
        && only.Servers.All(server => !server.Member.SharesClaim || !server.Volumes.Contains(volume));

    /// <summary>The time of the oldest data that a volume gets.</summary>
    public DateTimeOffset MomentOf(VolumeSnapshot snapshot) =>
        LogOf(snapshot.Name) is { } log && (HasOnlyLogged(snapshot.Name) || log.Reached < snapshot.CapturedAt)
            ? log.Reached
            : snapshot.CapturedAt;

    /// <summary>What a rebuild does for some namespaces.</summary>
    public VolumesRestorePlan Of(params IReadOnlyList<string> applications) =>
        new(IsRebuild, [.. Targets.Where(target => applications.Contains(target.Snapshot.Application()))], [])
        {
            Fills = [.. Fills.Where(fill => applications.Contains(fill.Snapshot.Application()))],
            Databases = [.. Databases.Where(database => applications.Contains(database.Namespace))],
        };

    public VolumesRestorePlan WithSnapshots(Func<VolumeSnapshot, VolumeSnapshot> change) =>
        this with
        {
            Targets = [.. Targets.Select(target => target with { Snapshot = change(target.Snapshot) })],
            Fills = [.. Fills.Select(fill => fill with { Snapshot = change(fill.Snapshot) })],
        };

    /// <summary>Why a rollback stages a volume only after the stop; null if it does so before. A database is staged as a whole.</summary>
    public string? WhyStagedLate(string volume) =>
        Fills
            .FirstOrDefault(fill => fill.WhyExclusive is not null && UnitOf(fill.Snapshot.Name) == UnitOf(volume))
            ?.WhyExclusive;

    /// <summary>The same for all volumes that share a database, directly or through other volumes.</summary>
    public string UnitOf(string volume)
    {
        var unit = new SortedSet<string>(StringComparer.Ordinal) { volume };
        while (
            Databases.FirstOrDefault(database =>
                unit.Overlaps(database.Volumes) && !unit.IsSupersetOf(database.Volumes)
            )
                is { } linked
        )
        {
            unit.UnionWith(linked.Volumes);
        }

        return unit.Min!;
    }
}

/// <summary>One snapshot and its destination.</summary>
/// <param name="Volume">The PersistentVolume that gets the data. A claim that was created again has another one than was captured.</param>
/// <param name="Node">The node that the volume belongs to before the run.</param>
/// <param name="Host">The node that it belongs to afterwards.</param>
public sealed record VolumeTarget(VolumeSnapshot Snapshot, string Volume, string Path, string Node, string Host)
{
    /// <summary>The claim in the target, if the run restores that too or the snapshot had none; otherwise null.</summary>
    public string? Claim { get; init; }

    /// <inheritdoc cref="VolumeFill.IsRecreated"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRecreated { get; init; }

    [JsonIgnore]
    public bool Moves => Node != Host;
}
