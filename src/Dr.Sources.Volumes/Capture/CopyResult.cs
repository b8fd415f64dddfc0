using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Capture;

/// <summary>How the copy of one volume ended, and what the point says about it. Pure.</summary>
/// <param name="Fresh">Null if no snapshot was made.</param>
/// <param name="Problem">Why the snapshot is missing or incomplete.</param>
internal sealed record CopyResult(WantedVolume Wanted, VolumeSnapshot? Fresh, DrException? Problem)
{
    public string Name => Wanted.Volume.Name;

    /// <summary>For a volume that is not a directory of the node: a pod that uses it, and where it is mounted for that pod.</summary>
    public (ClusterPod Pod, string Point)? Mount { get; init; }

    /// <summary>Opens the directory that was copied again, and fails if its path leads to another one now. Null if it was not opened.</summary>
    public OpenVolume? SameVolume { get; init; }

    public FileScan Scan { get; init; } = FileScan.None;

    public bool HasHook { get; init; }

    /// <summary>See <see cref="SendBaseline"/>. Null if nothing needs to be compared with it.</summary>
    public byte[]? Baseline { get; init; }

    /// <inheritdoc cref="PassResult.IsSameAsParent"/>
    public bool IsSameAsParent { get; init; }

    /// <inheritdoc cref="PassResult.ReadAt"/>
    public DateTimeOffset? ReadAt { get; init; }

    /// <summary>Its files are a state that existed, apart from the <see cref="Covered"/> ones.</summary>
    public bool IsConverged { get; init; }

    /// <summary>Why it lacks the moment of its namespace; null if it has that, or if Dr has not tried.</summary>
    public DrException? MomentFailure { get; init; }

    public bool IsPaused { get; init; }

    public DrException? PauseFailure { get; init; }

    /// <summary>Whether its inconsistency causes no warning.</summary>
    public bool IsAcknowledged => Wanted.MayBeInconsistent || (Wanted.IgnoresDatabases && PauseFailure is null);

    /// <summary>Prefixes of the paths whose changes do not matter, because a database has its own copy of them or rebuilds them.</summary>
    public IReadOnlyList<string> Covered =>
        [.. Wanted.Owned, .. Scan.Databases.SelectMany(CoveredPathsOf).Select(path => $"{path}/")];

    /// <summary>By path: when the <see cref="IFileCopy"/> of a database began.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset> FileCopies { get; init; } =
        new Dictionary<string, DateTimeOffset>();

    /// <summary>By path: why the <see cref="IFileCopy"/> of a database has failed.</summary>
    public IReadOnlyDictionary<string, DrException> FileCopyFailures { get; init; } =
        new Dictionary<string, DrException>();

    /// <summary>The <see cref="VolumeSnapshot.Inconsistency"/> of the new snapshot, with its details and its remedy.</summary>
    public DrException? Inconsistency { get; init; }

    /// <summary>Why a server was not copied by its own mechanism, if its files have converged instead. Otherwise null.</summary>
    public DrException? Fallback { get; init; }

    /// <summary>How the command after the backup failed; null if it did not.</summary>
    public string? AfterFailure { get; init; }

    /// <summary>The volume's directory, mount or node does not exist.</summary>
    public bool IsAbsent { get; init; }

    /// <summary>It was not read, because no pod has written to it since its last snapshot.</summary>
    public bool IsCurrent { get; init; }

    /// <summary>A restore has started to exchange the entries of this mount point, and has not finished.</summary>
    public bool IsHalfRestored { get; init; }

    /// <summary>No claim has used the volume yet, so it has no data to lose.</summary>
    public bool IsUnused =>
        Wanted is { Volume.Claim: null, Earlier: null }
        && (IsAbsent || Wanted.Node is null)
        && Wanted.Volume.Content.TextAt("spec", "claimRef", "uid") is null;

    /// <summary>Its claim was deleted, and then its directory or node. Nothing is left to copy.</summary>
    public bool IsRemoved => IsAbsent && Wanted.Volume.Claim is null;

    /// <summary>The new snapshot if the volume is in an abnormal state; otherwise null.</summary>
    public VolumeSnapshot? Unaccepted => Anomaly is null ? null : Fresh! with { Name = $"{Fresh.Name}@found" };

    /// <summary>The last snapshot takes the place of a missing one, so that pruning never removes the last copy of a lost node's volume.</summary>
    public VolumeSnapshot? Snapshot =>
        (Anomaly is null ? Fresh : null)
        ?? (
            Wanted.Earlier is { } earlier && !IsRemoved
                ? earlier with
                {
                    Name = Wanted.Volume.Name,
                    IsStale = !IsCurrent,
                    AddedBytes = 0,
                }
                : null
        );

    /// <inheritdoc cref="CapturePace.RewrittenBytes"/>
    public long RewrittenBytes =>
        Fresh is null ? 0 : Math.Max(0, Fresh.AddedBytes - Math.Max(0, Fresh.Bytes - (Wanted.Earlier?.Bytes ?? 0)));

    /// <summary>Why <see cref="Fresh"/> does not replace the earlier snapshot; null if it does.</summary>
    public VolumeAnomaly? Anomaly { get; init; }

    /// <summary>Whether the <see cref="IFileCopy"/> of a database can still be tried.</summary>
    public bool AllowsFileCopy(FoundDatabase found) =>
        found.Engine.FileCopy is not null
        && Wanted.CopiesDatabases
        && !FileCopies.ContainsKey(found.Path)
        && !FileCopyFailures.ContainsKey(found.Path);

    /// <param name="isLost">No point will name its snapshot.</param>
    public CapturedVolume ToCaptured(ClusterName cluster, bool isLost = false) =>
        new(Name, Wanted.Volume.Uid, Snapshot, [.. Findings(cluster, isLost)])
        {
            Unaccepted = Unaccepted,
            LeftOut = WhyLeftOut(),
        };

    private IEnumerable<string> CoveredPathsOf(FoundDatabase found) =>
        [
            .. found.Engine.FileCopy?.RebuiltPathsOf(found.Path) ?? [],
            .. FileCopies.ContainsKey(found.Path) ? found.Engine.PathsOf(found.Path) : [],
        ];

    private string? WhyLeftOut() =>
        this switch
        {
            { IsUnused: true } => "no claim has used it yet",
            { IsRemoved: false } => null,
            { Wanted.Volume.MountedType: not null } => "it is released, so no pod can mount it",
            _ => "it is released, and its directory or node is gone",
        };

    private IEnumerable<Finding> Findings(ClusterName cluster, bool isLost)
    {
        var name = Name;
        if (Anomaly is { } anomaly)
        {
            yield return new Finding(
                anomaly.Severity,
                Codes.Volumes.Abnormal,
                name,
                $"{anomaly.What}; this point keeps its snapshot of {HumanText.Time(Wanted.Earlier!.CapturedAt)}",
                $"put its disk or its files back; if the change is intended, run `dr-service backup {cluster} --accept volumes:{name}`"
            );
        }
        else if (Problem is not null && !IsUnused && !IsRemoved)
        {
            var state =
                Fresh is not null ? "is incomplete in this point"
                : Snapshot is { } stale && !isLost
                    ? $"was not copied, so this point has its snapshot of {HumanText.Time(stale.CapturedAt)}"
                : "is not in this point";
            yield return FirstLineUnsealed(
                new(Severity.Warning, Codes.Volumes.NotCaptured, name, $"{state}: {Problem.Message}", Problem.Hint)
            );
        }

        if (Snapshot is { Inconsistency: { } inconsistency } snapshot && !IsAcknowledged)
        {
            var cause = snapshot.IsStale ? null : Inconsistency;
            yield return FirstLineUnsealed(
                snapshot.Inconsistent(
                    cause?.Message ?? inconsistency,
                    cause?.Hint ?? "run the backup again when it can be copied"
                )
            );
        }

        if (Snapshot?.Life is { Loss: { } loss } life)
        {
            yield return loss.ToFinding(name, life.Since);
        }
        if (Fallback is not null)
        {
            yield return FirstLineUnsealed(
                new(Severity.Notice, Codes.Volumes.Inconsistent, name, Fallback.Message, Fallback.Hint)
            );
        }

        if (Wanted.LeftOut.FindingFor(name) is { } refusal)
        {
            yield return refusal;
        }

        if (AfterFailure is not null)
        {
            yield return HookFailure();
        }
    }

    private Finding HookFailure() =>
        FirstLineUnsealed(
            new(
                Severity.Critical,
                Codes.Volumes.HookFailed,
                Name,
                $"the command after the backup failed, so the application may still be paused\n{AfterFailure}",
                $"check the pod now, and correct {Wanted.Hook?.Key} in dr.yaml"
            )
        );

    private static Finding FirstLineUnsealed(Finding finding) =>
        finding with
        {
            Message = finding.Message.Replace("\n", ": ", StringComparison.Ordinal),
            Unsealed = finding with { Message = finding.Message.Split('\n')[0] },
        };
}
