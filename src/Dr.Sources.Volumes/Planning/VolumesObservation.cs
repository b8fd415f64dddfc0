using Dr.LiveCluster.Workloads;
using Dr.Proofs;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>What a run restored of the volumes.</summary>
/// <param name="Files">Restored and verified. In a proof, those of the sample.</param>
public sealed record VolumesObservation(IReadOnlyList<string> RestoredVolumes, long Files, long Bytes)
    : IRestoredVolumes
{
    /// <summary>Directories with the data that was replaced, each as <c>HOST:PATH</c>.</summary>
    public IReadOnlyList<string> OldData { get; init; } = [];

    public IReadOnlyList<string>? ReattachedVolumes { get; init; }

    public IReadOnlyList<string>? NewVolumes { get; init; }

    public IReadOnlyList<string>? RestoredClaims { get; init; }

    /// <summary>How consistent each restored snapshot is. Null in a proof.</summary>
    public IReadOnlyList<RestoredConsistency>? Consistency { get; init; }

    /// <summary>Null in a proof, and if the volumes have no database server.</summary>
    public IReadOnlyList<DatabaseObservation>? Databases { get; init; }

    /// <summary>In a proof, without the control plane; otherwise null.</summary>
    public RestoreTimes? Times { get; init; }

    /// <summary>In a proof: the part of the repository's data that was read, such as <c>3/30</c>.</summary>
    public string? CheckedPart { get; init; }
}

/// <inheritdoc cref="VolumeSnapshot.DescribeConsistency"/>
public sealed record RestoredConsistency(string Name, Consistency Consistency, string Description);

/// <param name="Members">The claims of its servers in the target, the primary first.</param>
public sealed record DatabaseObservation(string Name, string Engine, IReadOnlyList<string> Members, string Description)
{
    /// <summary>Null unless the restore has started one.</summary>
    public long? Timeline { get; init; }

    /// <summary>Null if it was not queried.</summary>
    public bool? IsServing { get; init; }
}
