using Dr.Findings;

namespace Dr.Sources.Volumes.Recovery;

/// <param name="Volume">The PersistentVolume that has the files.</param>
internal sealed record FilledVolume(string Claim, string Volume)
{
    /// <summary>Nothing was restored into the volume, because it held data or may do so.</summary>
    public bool IsKept { get; init; }

    /// <summary>It was mounted, but Dr could not log in to that node.</summary>
    public bool IsUnread { get; init; }

    /// <summary>It is a directory of one node, and has no node affinity.</summary>
    public bool IsUnpinned { get; init; }

    /// <summary>Each as <c>NAMESPACE/CLAIM:PATH</c>, or as <c>PersistentVolume/NAME</c>.</summary>
    public IReadOnlyList<string> OldData { get; init; } = [];

    /// <summary>The extended attributes that its file system has not accepted.</summary>
    public IReadOnlyList<string> RefusedAttributes { get; init; } = [];

    /// <summary>See <see cref="CloneFiles"/>.</summary>
    public IReadOnlyList<Finding> OfClone { get; init; } = [];
}

internal sealed record FilledVolumes(IReadOnlyList<FilledVolume> Volumes)
{
    /// <summary>Read as <see cref="RecoveryResults"/>.</summary>
    public IReadOnlyList<RecoveryResult> Databases { get; init; } = [];
}
