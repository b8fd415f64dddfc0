using Dr.Catalogs;
using Dr.Findings;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Timelines;

/// <summary>What a point has of one application. That may be nothing.</summary>
internal sealed class PointBackup(string application, StoredPoint stored) : Backup
{
    public CatalogEntry Entry => stored.Entry;

    public RecoveryPoint Point => stored.Entry.Point;

    public RecoveryPointId Id => Point.Id;

    /// <summary>Of all applications.</summary>
    public VolumesFacts Facts => stored.Facts;

    public override DateTimeOffset Since => Point.DueAt;

    public override DateTimeOffset CompletedAt => Point.CompletedAt;

    public override string? ClusterUid => Point.ClusterUid;

    /// <summary>Its claims that are not meant to have a backup.</summary>
    public IEnumerable<LeftOut> LeftOut { get; init; } = [];

    /// <summary>What the store lacks of its data, or a check has found; null if nothing is known.</summary>
    public Finding? Damage { get; init; }

    /// <summary>One of its databases that has failed its check; null if none has.</summary>
    public string? DamagedDatabase { get; init; }

    /// <summary>False if volumes were not configured.</summary>
    public bool HasVolumes => Point.Sources.Contains(VolumesFacts.Source);

    /// <summary>Whether a restore can take its keys and objects from this point.</summary>
    public bool CanBeBase => HasVolumes && Entry.ControlPlane != PointState.Suspect;

    public override bool IsUsable => CanBeBase && Damage is null;

    /// <summary>Null unless the application has passed the last proof of the point, with its databases.</summary>
    public DateTimeOffset? ProvenAt =>
        IsUsable
        && DamagedDatabase is null
        && Entry.ControlPlane == PointState.Proven
        && LastProof is { } proof
        && proof.HasPassed(application)
            ? proof.At
            : null;

    public bool IsProven => ProvenAt is not null;

    public bool HasFailedVerification =>
        Damage is not null
        && PointStates
            .OpenDamage([.. Entry.Proofs.Where(proof => proof.Level != ProofLevel.Proven)])
            .Any(damage => damage.Application == application);

    public Proof? LastProof => Entry.Proofs.Where(proof => proof.Level == ProofLevel.Proven).MaxBy(proof => proof.At);
}
