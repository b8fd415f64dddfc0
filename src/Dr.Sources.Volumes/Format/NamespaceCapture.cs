using System.Text.Json.Serialization;
using Dr.Errors;
using Dr.Findings;

namespace Dr.Sources.Volumes.Format;

/// <summary>Why a namespace was captured, which decides how long the capture is kept.</summary>
public enum CaptureKind
{
    /// <summary>For a point. It is kept until the next capture.</summary>
    Point,

    /// <summary>By a service with <c>schedule.volumes</c>. One is kept for each hour.</summary>
    Scheduled,

    /// <summary>By <c>backup --namespace</c>. No later capture replaces it.</summary>
    Manual,

    /// <summary>It stored nothing, and records why.</summary>
    Failed,

    /// <summary>Like <see cref="Scheduled"/>, but a database has a <see cref="LoggedState"/>. No point uses it.</summary>
    Logged,
}

/// <summary>The signed record that commits one backup of a namespace's volumes. It holds no secret in clear.</summary>
public sealed record NamespaceCapture
{
    public const string FormatName = "dr-capture";

    public string Format { get; init; } = FormatName;

    public string Version { get; init; } = "1.0";

    /// <summary>Orders the captures of a namespace, also if a clock was wrong.</summary>
    public required RecoveryPointId Id { get; init; }

    public required ClusterName Cluster { get; init; }

    /// <summary>See <see cref="Manifests.ClusterLife.Uid"/>; null if it is not known.</summary>
    public string? ClusterUid { get; init; }

    public required string Namespace { get; init; }

    public required CaptureKind Kind { get; init; }

    public required DateTimeOffset StartedAt { get; init; }

    public required DateTimeOffset CompletedAt { get; init; }

    /// <summary>When the last capture of the namespace began that did not fail; null if none is known.</summary>
    public DateTimeOffset? PreviousAt { get; init; }

    /// <summary>Null until <c>schedule.volumes</c> has captured the namespace. Other captures repeat it.</summary>
    public CapturePace? Pace { get; init; }

    /// <summary>The repository that it has opened with its password; null if it opened none.</summary>
    public string? Repository { get; init; }

    /// <inheritdoc cref="VolumesFacts.PasswordId"/>
    public required string PasswordId { get; init; }

    /// <summary>The password, encrypted with age to the recipients of the points, in base64.</summary>
    public required string SealedPassword { get; init; }

    public required IReadOnlyList<CapturedVolume> Volumes { get; init; }

    /// <summary>About its repository.</summary>
    public IReadOnlyList<Finding> Findings { get; init; } = [];

    /// <summary>Its repository cannot be opened, so no point may name its snapshots.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRepositoryLost { get; init; }

    /// <summary>A rollback has stored it, as the state that it was about to replace.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool PrecedesRollback { get; init; }

    /// <summary>Why it failed. Only the process that made it knows that.</summary>
    [JsonIgnore]
    public DrException? Failure { get; init; }

    /// <summary>The time for <c>--at</c>. At any later one, the log of a database would take it beyond the files.</summary>
    public DateTimeOffset ExactTime() =>
        Snapshots().Max(snapshot => snapshot.Moment) is { } moment && moment >= StartedAt
            ? CaptureEntry.Truncate(moment)
            : CompletedAt;

    public IEnumerable<Finding> AllFindings() => Volumes.SelectMany(volume => volume.Findings).Concat(Findings);

    public IEnumerable<VolumeSnapshot> Snapshots() =>
        Volumes.Select(volume => volume.Snapshot).OfType<VolumeSnapshot>();

    public IEnumerable<VolumeSnapshot> AllSnapshots() =>
        Snapshots().Concat(Volumes.Select(volume => volume.Unaccepted).OfType<VolumeSnapshot>());
}

/// <summary>What a capture records about one volume.</summary>
/// <param name="Snapshot">Null if it has none.</param>
public sealed record CapturedVolume(string Name, string Uid, VolumeSnapshot? Snapshot, IReadOnlyList<Finding> Findings)
{
    /// <summary>See <see cref="VolumesFacts.Unaccepted"/>.</summary>
    public VolumeSnapshot? Unaccepted { get; init; }

    /// <summary>Why there was nothing to copy; otherwise null.</summary>
    public string? LeftOut { get; init; }
}
