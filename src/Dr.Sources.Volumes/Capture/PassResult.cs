using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Capture;

/// <summary>What a <see cref="VolumePass"/> has observed, and what that means. Pure.</summary>
internal sealed record PassResult
{
    /// <inheritdoc cref="CopyResult.SameVolume"/>
    public OpenVolume? Volume { get; init; }

    /// <summary>Why the volume could not be opened, or was no longer in its place at the end; otherwise null.</summary>
    public NodeException? VolumeFailure { get; init; }

    /// <inheritdoc cref="VolumeSnapshot.SnapshotPath"/>
    public string SnapshotPath { get; init; } = "";

    public FileScan Scan { get; init; } = FileScan.None;

    public LeftOutPaths LeftOut { get; init; } = LeftOutPaths.None;

    /// <inheritdoc cref="CopyResult.Baseline"/>
    public byte[]? Baseline { get; init; }

    /// <summary>The files of the first listing.</summary>
    public long ListedFiles { get; init; }

    /// <summary>Of the first listing; null if that is incomplete.</summary>
    public string? Digest { get; init; }

    /// <summary>The volume has a directory with <see cref="OldData"/>.</summary>
    public bool HasOldData { get; init; }

    /// <inheritdoc cref="CopyResult.IsHalfRestored"/>
    public bool IsHalfRestored { get; init; }

    /// <summary>No file has changed since the last snapshot, so restic did not run.</summary>
    public bool IsSameAsParent { get; init; }

    /// <summary>A time between its two listings; null if restic has not run.</summary>
    public DateTimeOffset? ReadAt { get; init; }

    /// <summary>Null if it did not run.</summary>
    public HostResult? Restic { get; init; }

    /// <summary>How the command before the backup failed; null if it did not.</summary>
    public string? BeforeFailure { get; init; }

    /// <inheritdoc cref="CopyResult.AfterFailure"/>
    public string? AfterFailure { get; init; }

    /// <summary>Whether the snapshot has all files.</summary>
    public bool IsComplete => IsSameAsParent || (Restic is not null && ResticOutput.IsComplete(Restic));

    /// <summary>The summary of restic, or the one that it would have printed. Null if the pass has made no usable snapshot.</summary>
    public JsonObject? SummaryWith(VolumeSnapshot? parent)
    {
        if (VolumeFailure is not null)
        {
            return null;
        }

        if (IsSameAsParent)
        {
            return new() { ["total_files_processed"] = parent!.Files, ["total_bytes_processed"] = parent.Bytes };
        }

        if (Restic?.ExitCode is not (0 or ResticOutput.SomeFilesUnread))
        {
            return null;
        }

        // A volume of which no file could be read was not copied. Its snapshot would make it look empty.
        var summary = ResticOutput.Summary(Restic);
        return (long?)summary?["total_files_processed"] > 0 || IsComplete ? summary : null;
    }

    /// <inheritdoc cref="VolumeSnapshot.ListingDigest"/>
    /// <param name="files">How many restic has found. A listing that lacks some cannot show their changes.</param>
    public string? DigestFor(long files) =>
        Scan.IsUnchanged && ListedFiles == files && Restic is null or { Succeeded: true } ? Digest : null;

    /// <inheritdoc cref="CopyResult.IsAbsent"/>
    /// <remarks>If a mount fails, that of another pod may work.</remarks>
    public bool IsAbsent(bool isMount) =>
        VolumeFailure?.Kind is { } kind && (isMount ? kind != FailureKind.AccessDenied : kind == FailureKind.NotFound);

    /// <summary>Why the snapshot is missing or incomplete. Only its first line goes into the manifest; the second may name files, or quote the pod.</summary>
    public SourceUnavailableException ProblemOf(WantedVolume wanted)
    {
        if (VolumeFailure is not null)
        {
            return ProblemOf(wanted, VolumeFailure);
        }

        if (BeforeFailure is not null)
        {
            return new(
                $"the command before the backup failed\n{BeforeFailure}",
                $"try the command with `kubectl exec`, and correct {wanted.Hook?.Key} in dr.yaml"
            );
        }

        if (Restic is null or { Succeeded: true } && wanted.UnsharedNodes.Count > 0)
        {
            return new(
                $"only the files on {wanted.Node} were copied; its pods on {string.Join(", ", wanted.UnsharedNodes)} use another directory",
                $"mount a shared file system at {wanted.Volume.Path} on these nodes, or give each pod its own claim"
            );
        }

        return ProblemOf(wanted, Restic!);
    }

    private static SourceUnavailableException ProblemOf(WantedVolume wanted, NodeException failure) =>
        failure.Kind switch
        {
            FailureKind.NotMounted => new(
                $"it was unmounted or replaced on {wanted.Node} during the backup",
                "run the backup again when it is mounted, and its pod is running"
            ),
            FailureKind.NotFound when wanted.Volume.Path is not null => new(
                $"{wanted.Volume.Path} on {wanted.Node} is missing, is not a directory, or is the root directory",
                "check the node's disk and that Dr logs in as root or with sudo, or list the volume under volumes.exclude in dr.yaml"
            ),
            FailureKind.AccessDenied when wanted.Volume.MountedType is not null => Squashed(wanted, failure.Reason),
            _ => new($"it cannot be opened on {wanted.Node}\n{failure.Reason}", failure.Hint),
        };

    private static SourceUnavailableException ProblemOf(WantedVolume wanted, HostResult restic)
    {
        var reason = ResticOutput.Reason(restic);
        if (restic.ExitCode != ResticOutput.SomeFilesUnread)
        {
            return new(
                $"restic failed on {wanted.Node} with exit code {restic.ExitCode}\n{reason}",
                "run the backup in a terminal to see restic's error"
            );
        }

        if (
            wanted.Volume.MountedType is not null
            && restic.Error.Contains("permission denied", StringComparison.OrdinalIgnoreCase)
        )
        {
            return Squashed(wanted, reason);
        }

        return new(
            $"restic could not read some files on {wanted.Node}\n{reason}",
            "check the node's disk, and that Dr logs in as root or with sudo"
        );
    }

    private static SourceUnavailableException Squashed(WantedVolume wanted, string reason) =>
        new(
            $"root on {wanted.Node} may not read some of its files\n{reason}",
            "if it is an NFS export with root_squash, export it to the nodes with no_root_squash; otherwise check that Dr logs in as root or with sudo"
        );
}
