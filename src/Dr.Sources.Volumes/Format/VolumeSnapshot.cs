using System.Text.Json.Serialization;
using Dr.Findings;
using Dr.Infrastructure.Wording;

namespace Dr.Sources.Volumes.Format;

/// <summary>The restic snapshot of one PersistentVolume.</summary>
public sealed record VolumeSnapshot
{
    /// <summary>Stands for the namespace in the name of a volume that is bound to no claim.</summary>
    public const string Unbound = "_";

    /// <summary><c>NAMESPACE/CLAIM</c>, or <c>_/VOLUME</c>.</summary>
    public required string Name { get; init; }

    /// <summary>The name of the PersistentVolume.</summary>
    public required string Volume { get; init; }

    public required string Uid { get; init; }

    public required string Node { get; init; }

    /// <summary>Whether its node affinity allows no other node.</summary>
    public required bool IsPinned { get; init; }

    /// <summary>As the PersistentVolume names it; empty if it has a <see cref="MountedType"/>.</summary>
    public required string Path { get; init; }

    /// <summary>The directory in the snapshot: the path with its symbolic links resolved, or the name of the mount point.</summary>
    public required string SnapshotPath { get; init; }

    /// <summary>restic's id, which is the SHA-256 of the snapshot file.</summary>
    public required string Snapshot { get; init; }

    /// <summary>See <see cref="RepositoryPath"/>.</summary>
    public string Repository { get; init; } = RepositoryPath.OfCluster;

    /// <summary>For a restore: the password from its capture, encrypted with age, if the point has another. Otherwise null.</summary>
    public string? SealedPassword { get; init; }

    /// <summary>For an undo: the directory on this machine that is the store of its repository. Null for the store of the point.</summary>
    public string? LocalStore { get; init; }

    /// <summary>For a restore: it is from a later capture, and the point does not know its claim.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOfNewClaim { get; init; }

    /// <summary>For a restore: why it is from an earlier backup than the point's. Otherwise null.</summary>
    public string? Fallback { get; init; }

    /// <summary>For a restore: why it has not passed the checks that the user expects. Otherwise null.</summary>
    public string? Doubt { get; init; }

    /// <summary>For a restore: the <see cref="Doubt"/> is damage in its repository.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDamaged { get; init; }

    /// <summary>The uid of another cluster, if Dr had restored its claim from there. Otherwise null.</summary>
    public string? RestoredFrom { get; init; }

    /// <summary>Of the names, sizes, times and inodes of its files, if none changed during the copy. Otherwise null.</summary>
    public string? ListingDigest { get; init; }

    /// <summary>The capture of its namespace had not ended when the point was committed, so this is an earlier snapshot.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPending { get; init; }

    /// <summary>It has all that was written before this time.</summary>
    public required DateTimeOffset CapturedAt { get; init; }

    /// <summary>The moment that it shares with the other claims of its namespace; null if it has none, or if that was not recorded.</summary>
    public DateTimeOffset? Moment { get; init; }

    public required long Files { get; init; }

    public required long Bytes { get; init; }

    /// <summary>What this backup added to the repository.</summary>
    public required long AddedBytes { get; init; }

    /// <summary>The mount points at, above and inside its directory, except the root. Null if they were not recorded.</summary>
    public IReadOnlyList<string>? Mounts { get; init; }

    /// <summary>The same on all nodes that share its directory. Null if it was not recorded.</summary>
    public string? DirectoryId { get; init; }

    /// <summary>The volume could not be copied or was in an abnormal state, so this is the snapshot of an earlier point.</summary>
    public bool IsStale { get; init; }

    /// <summary>The patterns of the paths that it lacks on purpose; null if there are none. See <see cref="PathPattern"/>.</summary>
    public IReadOnlyList<string>? LeftOut { get; init; }

    /// <summary>Some files could not be read.</summary>
    public bool IsIncomplete { get; init; }

    /// <summary>The type of a volume that was read where the kubelet had mounted it; null for a directory of a node.</summary>
    public string? MountedType { get; init; }

    /// <summary>Null if it has none, or if it was not recorded.</summary>
    public string? StorageClass { get; init; }

    /// <summary>It was taken of an earlier PersistentVolume of the same claim.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOfReplacedVolume { get; init; }

    /// <summary>Null if there is none, or if it was not recorded.</summary>
    public IReadOnlyList<OldData>? OldData { get; init; }

    /// <summary>Null if its volume has never lost data.</summary>
    public ClaimLife? Life { get; init; }

    /// <summary>Null if no backup has reported that its volume lost most of its files, or if Dr has restored them.</summary>
    public VolumeDrain? Drain { get; init; }

    /// <summary>Null unless it has fewer files than in the last days.</summary>
    public VolumePeak? Peak { get; init; }

    /// <summary>When its state was last declared to be good; null if it never was.</summary>
    public DateTimeOffset? AcceptedAt { get; init; }

    /// <summary>Of a pod that has used it; null if none is known.</summary>
    public PodPlacement? Placement { get; init; }

    /// <summary>If no pod could write to it during the copy: a digest that changes when one of its workloads runs. Otherwise null.</summary>
    public string? IdleDigest { get; init; }

    public Consistency Consistency { get; init; }

    /// <summary>Null if it has none, or if they were not recorded.</summary>
    public IReadOnlyList<SnapshotDatabase>? Databases { get; init; }

    /// <summary>It is listed under <c>volumes.ignoreDatabases</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IgnoresDatabases { get; init; }

    /// <summary>It is listed under <c>volumes.acknowledgeInconsistent</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool MayBeInconsistent { get; init; }

    /// <summary>Why its application may not start from it: it is not of one moment, or not of its namespace's. Otherwise null.</summary>
    public string? Inconsistency { get; init; }

    /// <summary>If it is inconsistent or incomplete: the newest point that has a good snapshot of the volume; null if none is known.</summary>
    public RecoveryPointId? LastConsistentPoint { get; init; }

    /// <summary>The warning about its <see cref="Inconsistency"/>.</summary>
    public Finding Inconsistent(string message, string remedy) =>
        new(
            Severity.Warning,
            Codes.Volumes.Inconsistent,
            Name,
            message,
            LastConsistentPoint is { } point ? $"{remedy}; the point {point} has its last consistent snapshot" : remedy
        );

    /// <summary>Its consistency and that of its databases, for people.</summary>
    public string DescribeConsistency() =>
        Describe(Consistency)
        + (Moment is { } moment ? $", as of {HumanText.Time(moment)}" : "")
        + string.Concat(
            (Databases ?? [])
                .GroupBy(database => (database.Engine, database.Consistency))
                .Select(same =>
                    $"; {same.First()}{(same.Count() > 1 ? $" and {same.Count() - 1} more" : "")}"
                    + (same.Key.Consistency == Consistency ? "" : $" ({Describe(same.Key.Consistency)})")
                    + (
                        same.Any(database => database.Logged is not null) ? ", from its log"
                        : Moment - same.Min(database => database.CopiedAt) is { } lead
                            ? $", up to {HumanText.Duration(lead)} older"
                        : ""
                    )
                )
        )
        + DescribeLeftOut();

    /// <summary>Continues a description; empty without <see cref="LeftOut"/>.</summary>
    public string DescribeLeftOut() => LeftOut is null ? "" : $"; without {string.Join(", ", LeftOut)}";

    public IEnumerable<StoredPrograms> AllPrograms() =>
        (Databases ?? []).Select(database => database.Programs).OfType<StoredPrograms>();

    /// <summary>The parts of stored logs that it needs.</summary>
    public IEnumerable<LogSegments> NeededLogs() =>
        (Databases ?? []).Select(database => database.Logged?.Replay?.Segments).OfType<LogSegments>();

    /// <summary>What it has by itself: each database is as old as its files.</summary>
    public VolumeSnapshot WithoutLogs() =>
        Databases?.Where(database => database.Logged is not null).Min(database => database.CopiedAt) is { } oldest
            ? this with
            {
                CapturedAt = oldest < CapturedAt ? oldest : CapturedAt,
                Databases = [.. Databases.Select(database => database with { Logged = null })],
            }
            : this;

    /// <summary>Without the warning about a loss, so that its state counts as normal.</summary>
    public VolumeSnapshot WithoutLoss() => Life is null ? this : this with { Life = Life with { Loss = null } };

    /// <summary>Its own id, and those of its databases' programs.</summary>
    public IEnumerable<string> AllIds() => AllPrograms().Select(programs => programs.Snapshot).Prepend(Snapshot);

    /// <summary>Whether a time, as Dr prints it, names its <see cref="Moment"/>.</summary>
    public bool IsOfMoment(DateTimeOffset time) => Moment is { } moment && CaptureEntry.Truncate(moment) == time;

    /// <summary>Its namespace, or <see cref="Unbound"/>.</summary>
    public string Application() => ClaimName.Of(Name).Namespace;

    public bool IsUnbound() => Application() == Unbound;

    public static string Describe(Consistency consistency) =>
        consistency switch
        {
            Consistency.Unchanged => "unchanged during the backup",
            Consistency.Database => "consistent by the database",
            Consistency.Hook => "consistent by a hook",
            Consistency.Paused => "paused for the backup",
            Consistency.Converged => "consistent as after a crash",
            Consistency.Changed => "changed while it was copied",
            _ => "unknown consistency",
        };
}
