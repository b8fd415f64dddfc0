using Dr.Capture;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Capture;

/// <summary>
/// Compares a new snapshot with the last good state of its volume. A change that cannot be healthy is an anomaly, and the snapshot does
/// not replace that state. Any other loss of data begins a new life of the claim. Pure.
/// </summary>
internal sealed class VolumeChange(
    WantedVolume wanted,
    VolumeSnapshot earlier,
    VolumeSnapshot fresh,
    EngineCatalog engines
)
{
    private readonly VolumeOutline _now = engines.OutlineOf(fresh);
    private readonly VolumeOutline _before = engines.OutlineOf(earlier);

    // A drain that is this much larger than any before is not what the volume does every day.
    private const int MaxGrowth = 100;

    // A usual drain begins a life this seldom, so that a queue does not keep a point for each day.
    private static readonly TimeSpan s_betweenLives = TimeSpan.FromDays(30);

    /// <summary>The recent state with the most files, if that is not the last one; otherwise null.</summary>
    public VolumePeak? Peak =>
        wanted.Restore is null && !earlier.IsOfReplacedVolume && fresh.CapturedAt - earlier.Peak?.At <= Shrinkage.Memory
            ? earlier.Peak
            : null;

    private VolumeOutline Largest =>
        Peak is { } peak ? _before with { Files = peak.Files, Bytes = peak.Bytes } : _before;

    // After a restore, only what was lost since then counts.
    private VolumeOutline Expected => wanted.Restore?.Restored ?? Largest;

    private bool IsRecreated => earlier.IsOfReplacedVolume && wanted.Restore is null;

    private bool IsWatched => wanted is { IsAccepted: false, MayBeEmpty: false, Volume.Claim: not null };

    // It has been about as empty before, and its application filled it again.
    private bool IsUsualDrain =>
        earlier.Drain is { HasRefilled: true } drain
        && 2 * fresh.Files >= drain.Files
        && Largest.Files <= MaxGrowth * drain.From;

    // The state before an earlier drain is kept, and is about as large.
    private bool IsKeptAlready =>
        IsUsualDrain
        && Largest.Files <= 2 * earlier.Drain!.From
        && fresh.CapturedAt - earlier.Life?.Since < s_betweenLives;

    /// <summary>Why the new snapshot must not replace the earlier one; null if it may.</summary>
    public VolumeAnomaly? FindAnomaly(bool isHalfRestored)
    {
        if (wanted.IsAccepted)
        {
            return null;
        }
        if (isHalfRestored)
        {
            return new(
                Severity.Warning,
                "is half restored: resume the run that its directory .dr-restore-RUN names; that directory and the one with the old data may hold the only copy of some files"
            );
        }
        var what = DescribeMove() ?? DescribeLostDisk() ?? WithNewPatterns(DescribeVanishedDatabase());
        return what is null ? null : new(wanted.Volume.Claim is null ? Severity.Warning : Severity.Critical, what);
    }

    /// <summary>How it has lost data in a way that must be reported; null if it has not.</summary>
    public string? DescribeLoss()
    {
        if (!IsWatched)
        {
            return null;
        }
        return IsRecreated ? DescribeSuccessor()
            : IsUsualDrain ? null
            : WithNewPatterns(Expected.DescribeDrain(_now));
    }

    /// <summary>The new snapshot, with what it takes over from the earlier one.</summary>
    /// <param name="reported">The life that a reported loss begins; null without one.</param>
    /// <param name="last">The newest point; null if there is none.</param>
    public VolumeSnapshot Continue(ClaimLife? reported, RecoveryPointId? last)
    {
        var isDrained = Largest.DescribeDrain(_now) is not null;
        var hasLostData =
            !wanted.MayBeEmpty && ((isDrained && !IsKeptAlready) || _before.FindVanished(_now) is not null);
        // A usual drain does not end the warning about an earlier one.
        var quiet = earlier.Life is { Loss: not null } || !hasLostData ? earlier.Life : new(fresh.CapturedAt);
        return fresh with
        {
            Life = reported ?? quiet,
            Drain = NextDrain(isDrained, isReported: reported is not null),
            Peak = isDrained || reported is not null ? null : NextPeak(last),
            AcceptedAt = wanted.IsAccepted ? fresh.CapturedAt : earlier.AcceptedAt,
        };
    }

    // They are the likely cause, but a real loss may have come with them.
    private string? WithNewPatterns(string? loss) =>
        loss is not null && (fresh.LeftOut ?? []).Except(earlier.LeftOut ?? []).ToList() is [_, ..] added
            ? $"{loss}, since its backups leave out {string.Join(", ", added)}"
            : loss;

    private VolumeDrain? NextDrain(bool isDrained, bool isReported)
    {
        var from = Math.Max(Expected.Files, earlier.Drain?.From ?? 0);
        if (isReported && !IsRecreated)
        {
            return new(fresh.Files, from, HasRefilled: false);
        }
        return earlier.Drain switch
        {
            { } drain when isDrained && IsUsualDrain => drain with { From = from },
            { } drain when fresh.Files > 2 * drain.Files => drain with { HasRefilled = true },
            var drain => drain,
        };
    }

    private VolumePeak? NextPeak(RecoveryPointId? last)
    {
        if (
            !IsWatched
            || wanted.Restore is not null
            || IsRecreated
            || fresh.Files >= Largest.Files
            || Largest.Files < VolumeOutline.Few
        )
        {
            return null;
        }
        return Peak ?? (last is { } point ? new(earlier.Files, earlier.Bytes, earlier.CapturedAt, point) : null);
    }

    private string? DescribeMove() =>
        wanted.Restore is null
        && earlier.Files > 0
        && (fresh.MountedType ?? earlier.MountedType) is null
        && fresh.Node != earlier.Node
        && fresh.DirectoryId != earlier.DirectoryId
            ? $"moved from {earlier.Node} to another directory on {fresh.Node}"
            : null;

    private string? DescribeLostDisk() =>
        wanted.Restore is not { IsRebuild: true }
        && fresh.Node == earlier.Node
        && earlier.Mounts?.Except(fresh.Mounts ?? []).FirstOrDefault() is { } mount
            ? $"has lost a disk: {mount} on {fresh.Node} is no longer a mount point"
            : null;

    private string? DescribeVanishedDatabase() =>
        IsWatched && !IsRecreated && !wanted.IgnoresDatabases && Expected.FindVanished(_now) is { } database
            ? $"has lost its {database.Engine} database{(_now.Databases.Any(other => other.Engine == database.Engine) ? ", and has a new one in its place" : "")}"
            : null;

    // A new database is about as large as a small one that is in use.
    private string? DescribeSuccessor()
    {
        if (_before.FindVanished(_now) is { } database)
        {
            return $"is now another PersistentVolume, without its {database.Engine} database";
        }
        return fresh.Bytes < earlier.Bytes / 2 || (fresh.Files == 0 && earlier.Files > 0)
            ? $"is now another PersistentVolume, with {HumanText.Size(fresh.Bytes)} instead of {HumanText.Size(earlier.Bytes)}"
            : null;
    }
}

/// <param name="What">It continues a sentence about the claim.</param>
internal sealed record VolumeAnomaly(Severity Severity, string What);
