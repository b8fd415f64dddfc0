using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Copies the volumes of one node, one at a time.</summary>
internal sealed class VolumeCopy(SessionHost node, ClusterStorage cluster)
{
    private static readonly TimeSpan s_cleanup = TimeSpan.FromSeconds(10);

    public IHost Host => node.Host;

    public SessionHost Node => node;

    private string Repository => node.Backup.Restic.Files.Repository;

    /// <summary>Copies a volume again, and reads only the files that changed since that copy.</summary>
    public async Task<CopyResult> RepeatAsync(CopyResult first, CancellationToken cancellationToken)
    {
        var last = await RunAsync(first.Wanted, first.Mount, first.Fresh!.Snapshot, isFrozen: true, cancellationToken);
        return last with
        {
            Fresh = last.Fresh is { } fresh
                ? fresh with
                {
                    AddedBytes = fresh.AddedBytes + first.Fresh.AddedBytes,
                }
                : null,
        };
    }

    /// <param name="mount">For a volume that is not a directory of the node: a pod that uses it, and where it is mounted for that pod.</param>
    /// <exception cref="HostException">The node cannot be reached, or the time is over.</exception>
    /// <exception cref="SourceUnavailableException">The hook cannot run.</exception>
    public Task<CopyResult> RunAsync(
        WantedVolume wanted,
        (ClusterPod Pod, string Point)? mount,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            wanted,
            mount,
            wanted.Earlier is { } earlier
            && earlier.Repository == Repository
            && (mount is not null || earlier.Node == wanted.Node)
                ? earlier.Snapshot
                : null,
            isFrozen: false,
            cancellationToken
        );

    private async Task<CopyResult> RunAsync(
        WantedVolume wanted,
        (ClusterPod Pod, string Point)? mount,
        string? parent,
        bool isFrozen,
        CancellationToken cancellationToken
    )
    {
        var (volume, startedAt) = (wanted.Volume, node.Clock.GetUtcNow());
        var container = wanted.Hook?.ContainerIn(
            mount is { Pod: var user } ? [user] : [.. cluster.PodsOf(volume).Where(pod => pod.Node == wanted.Node)]
        );
        var hook = container is null ? null : wanted.Hook;
        var directories = mount is null
            ? await NodeDirectories.ReadAsync(Host, [volume.Path!], cancellationToken)
            : null;
        var timeLimit = hook?.Timeout ?? TimeSpan.Zero;
        // An application that waits for the copy must not wait for other processes too.
        var isBackground = hook is null && !isFrozen;
        var maySkip = isBackground && parent is not null && wanted is { TrustsEarlier: true, Excluded: [] };
        var result = await node.Backup.RunAsync(
            $"volumes/{volume.Name}",
            CopyScript.For(isMounted: mount is not null),
            [
                mount?.Point ?? volume.Path!,
                container ?? "",
                $"{(long)timeLimit.TotalSeconds}",
                Words(hook?.Before),
                Words(hook?.After),
                isBackground ? "yes" : "",
                maySkip ? wanted.Earlier!.ListingDigest ?? "" : "",
                .. ResticOptions(wanted, parent, isBackground),
            ],
            (2 * timeLimit) + s_cleanup,
            cancellationToken
        );
        return Evaluate(wanted, result, parent, startedAt, directories) with
        {
            Mount = mount,
            HasHook = hook is not null,
        };
    }

    /// <param name="directories">Null for a mounted volume.</param>
    private CopyResult Evaluate(
        WantedVolume wanted,
        HostResult result,
        string? parent,
        DateTimeOffset startedAt,
        NodeDirectories? directories
    )
    {
        var (volume, lines) = (wanted.Volume, result.Output.Split('\n'));
        var summary = CopyScript.SummaryOf(result, lines, wanted.Earlier);
        var files = (long?)summary?["total_files_processed"] ?? 0;

        // A volume of which no file could be read was not copied. Its snapshot would make it look empty.
        var snapshot =
            result.ExitCode is 0 or ResticOutput.SomeFilesUnread
            && summary is not null
            && (files > 0 || ResticOutput.IsComplete(result))
            && (summary.TextAt("snapshot_id") ?? parent) is { } id
                ? new VolumeSnapshot
                {
                    Name = volume.Name,
                    Volume = volume.Volume,
                    Uid = volume.Uid,
                    Node = wanted.Node!,
                    IsPinned = cluster.IsPinned(volume),
                    Path = volume.Path ?? "",
                    MountedType = volume.MountedType,
                    StorageClass = volume.StorageClass,
                    Placement =
                        cluster.PodsOf(volume).FirstOrDefault(pod => !pod.IsHelper)?.Placement
                        ?? wanted.Earlier?.Placement,
                    SnapshotPath = CopyScript.PathOf(lines),
                    Snapshot = id,
                    Repository = Repository,
                    ListingDigest =
                        wanted.Excluded is [] && result.Succeeded ? CopyScript.DigestOf(lines, files) : null,
                    CapturedAt = startedAt,
                    Files = files,
                    Bytes = (long?)summary["total_bytes_processed"] ?? 0,
                    AddedBytes = (long?)summary["data_added_packed"] ?? 0,
                    IsIncomplete = !ResticOutput.IsComplete(result) || wanted.UnsharedNodes.Count > 0,
                    Mounts = directories?.MountsOf(volume.Path!),
                    DirectoryId = directories?.Directories[volume.Path!].Id,
                }
                : null;
        return new CopyResult(
            wanted,
            snapshot,
            snapshot is { IsIncomplete: false } ? null : CopyScript.Problem(wanted, result)
        )
        {
            AfterFailure = CopyScript.AfterFailureOf(lines),
            Scan = FileScan.Parse(lines),
            IsHalfRestored = lines.Contains("half restored"),
            IsAbsent = CopyScript.IsAbsent(result),
        };
    }

    private static string Words(IReadOnlyList<string>? command) =>
        string.Join(' ', (command ?? []).Select(SshCommandLine.Quote));

    private static IEnumerable<string> ResticOptions(WantedVolume wanted, string? parent, bool isBackground) =>
        [
            $"--host={wanted.Node}",
            $"--tag={(wanted.Excluded.Count == 0 ? wanted.Volume.Name : StoredPart.Tag)}",
            "--no-scan",
            NodeBackup.Connections,
            // On a slow link, an upload may wait long for its turn. After a network failure, a hook must not wait that long.
            $"--stuck-request-timeout={(isBackground ? "1h" : "5m")}",
            // A restore onto a mount point keeps the old data inside it.
            "--exclude=.dr-before-*",
            "--exclude=.dr-restore-*",
            $"--exclude={NodeSession.ScratchPrefix}*",
            .. wanted.Excluded,
            .. parent is null ? (string[])["--force"] : [$"--parent={parent}", "--skip-if-unchanged"],
        ];
}
