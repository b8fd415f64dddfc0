using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>What a run restored of the volumes.</summary>
/// <param name="RestoredVolumes">Names of PersistentVolumes. The verification of a cluster reads this member by its name.</param>
/// <param name="Files">Restored and verified. In a proof, those of the sample.</param>
public sealed record VolumesObservation(IReadOnlyList<string> RestoredVolumes, long Files, long Bytes)
{
    /// <summary>Directories with the data that was replaced, each as <c>HOST:PATH</c>.</summary>
    public IReadOnlyList<string> OldData { get; init; } = [];

    /// <summary>Names of PersistentVolumes whose storage has survived; null if there are none.</summary>
    public IReadOnlyList<string>? ReattachedVolumes { get; init; }

    /// <summary>The claims of those volumes in the target, if the run restores claims too. The wait for workloads reads this member by its name.</summary>
    public IReadOnlyList<string>? RestoredClaims { get; init; }

    /// <summary>How consistent each restored snapshot is. Null in a proof.</summary>
    public IReadOnlyList<RestoredConsistency>? Consistency { get; init; }

    /// <summary>In a proof: the part of the repository's data that was read, such as <c>3/30</c>.</summary>
    public string? CheckedPart { get; init; }
}

/// <inheritdoc cref="VolumeSnapshot.DescribeConsistency"/>
public sealed record RestoredConsistency(string Name, Consistency Consistency, string Description);
