using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Timelines;

/// <summary>The result of <see cref="ClaimChoice"/>.</summary>
internal sealed record ApplicationState(IReadOnlyList<ChosenClaim> Claims)
{
    /// <summary>The claims of the point that are left out, because they are gone and the others were created again.</summary>
    public IReadOnlyList<VolumeSnapshot> OfEarlierLife { get; init; } = [];

    /// <summary>When its newest capture ended, if that was not chosen; otherwise null.</summary>
    public DateTimeOffset? NewerUntil { get; init; }
}

/// <param name="Volume">It has a snapshot.</param>
/// <param name="Source">The backup that it is from.</param>
internal sealed record ChosenClaim(CapturedVolume Volume, Backup Source)
{
    public VolumeSnapshot Snapshot => Volume.Snapshot!;

    /// <summary>Why it is older than the requested moment; null if it is not.</summary>
    public string? Shortfall { get; init; }

    /// <inheritdoc cref="VolumeSnapshot.Fallback"/>
    public string? Fallback { get; init; }

    /// <inheritdoc cref="VolumeSnapshot.Doubt"/>
    public string? Doubt { get; init; }

    /// <inheritdoc cref="VolumeSnapshot.IsDamaged"/>
    public bool IsDamaged { get; init; }

    /// <summary>Whether it takes the place of that snapshot.</summary>
    public bool IsFor(VolumeSnapshot other) => Volume.Name == other.Name || Volume.Uid == other.Uid;
}
