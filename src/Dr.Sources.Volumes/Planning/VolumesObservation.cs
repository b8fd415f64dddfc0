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

    /// <summary>In a proof: the part of the repository's data that was read, such as <c>3/30</c>.</summary>
    public string? CheckedPart { get; init; }
}
