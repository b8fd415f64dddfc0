using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Copies the volumes of one node, one at a time.</summary>
internal sealed class VolumeCopy(SessionHost node, EngineCatalog engines, ClusterStorage cluster)
{
    public IHost Host => node.Host;

    public SessionHost Node => node;

    private string Repository => node.Backup.Restic.Files.Repository;

    /// <param name="mount">For a volume that is not a directory of the node: a pod that uses it, and where it is mounted for that pod.</param>
    /// <exception cref="HostException">The node cannot be reached, or the time is over.</exception>
    /// <exception cref="SourceUnavailableException">The hook cannot run.</exception>
    public async Task<CopyResult> RunAsync(
        WantedVolume wanted,
        (ClusterPod Pod, string Point)? mount,
        CancellationToken cancellationToken
    )
    {
        var parent = ParentOf(wanted, isMount: mount is not null);
        var request = RequestFor(wanted, mount, parent);
        var startedAt = node.Clock.GetUtcNow();
        var directories = mount is null
            ? await NodeDirectories.ReadAsync(Host, [wanted.Volume.Path!], cancellationToken)
            : null;
        VolumePass? started = null;
        PassResult pass;
        try
        {
            pass = await node.Backup.RunAsync(
                $"volumes/{wanted.Volume.Name}",
                request.HasHook ? 2 * wanted.Hook!.Timeout : TimeSpan.Zero,
                (session, stop) =>
                {
                    started = new VolumePass(session, engines, request, node.Clock);
                    return started.RunAsync(stop);
                },
                cancellationToken
            );
        }
        catch (HostException exception) when (started is { MayLackSecondHook: true })
        {
            return new CopyResult(wanted, null, exception)
            {
                AfterFailure = "the copy ended early, and the node did not confirm that the command succeeded",
            };
        }

        var snapshot = SnapshotOf(wanted, pass, parent, startedAt, directories);
        if (snapshot is not null && (mount is null || pass.HasOldData))
        {
            snapshot = snapshot with { OldData = await FindOldDataAsync(wanted, mount?.Point, cancellationToken) };
        }
        return new CopyResult(
            snapshot is null ? wanted : wanted with { LeftOut = pass.LeftOut },
            snapshot,
            snapshot is { IsIncomplete: false } ? null : pass.ProblemOf(wanted)
        )
        {
            Mount = mount,
            SameVolume = pass.Volume,
            HasHook = request.HasHook,
            AfterFailure = pass.AfterFailure,
            Scan = pass.Scan,
            Baseline = pass.Baseline,
            IsSameAsParent = pass.IsSameAsParent,
            ReadAt = pass.ReadAt,
            IsHalfRestored = pass.IsHalfRestored,
            IsAbsent = pass.IsAbsent(isMount: mount is not null),
        };
    }

    // A repeated pass may have an application waiting for it.
    private async Task<IReadOnlyList<OldData>?> FindOldDataAsync(
        WantedVolume wanted,
        string? mount,
        CancellationToken cancellationToken
    ) =>
        wanted.FirstPass is { } first
            ? first.OldData
            : await OldDataSurvey.RunAsync(
                Host,
                mount ?? wanted.Volume.Path!,
                wanted.Earlier?.OldData,
                cancellationToken
            );

    private string? ParentOf(WantedVolume wanted, bool isMount) =>
        (wanted.FirstPass ?? (wanted.IsReread ? null : wanted.Earlier)) is { } earlier
        && earlier.Repository == Repository
        && (isMount || earlier.Node == wanted.Node)
            ? earlier.Snapshot
            : null;

    private PassRequest RequestFor(WantedVolume wanted, (ClusterPod Pod, string Point)? mount, string? parent)
    {
        var container = wanted.Hook?.ContainerIn(
            mount is { Pod: var user }
                ? [user]
                : [.. cluster.PodsOf(wanted.Volume).Where(pod => pod.Node == wanted.Node)]
        );

        // An application that waits for the copy must not wait for other processes too.
        var isBackground = container is null;
        var maySkip =
            isBackground && parent is not null && wanted is { TrustsEarlier: true, Excluded: [], FirstPass: null };
        var volume = new OpenVolume(mount?.Point ?? wanted.Volume.Path!, IsMount: mount is not null);
        return new PassRequest(volume, ResticOptions(wanted, parent, isBackground), wanted.Excluded)
        {
            Before = HookOf(wanted.Hook?.Before),
            After = HookOf(wanted.Hook?.After),
            IsBackground = isBackground,
            SharesMoment = wanted.SharesMoment,
            LeftOut = wanted.LeftOut,
            KnownDatabases =
            [
                .. (wanted.Earlier?.Databases ?? []).Select(known => new FoundDatabase(
                    engines.Named(known.Engine),
                    known.Path
                )),
            ],
            Owned = wanted.Owned,
            IgnoresDatabases = wanted.IgnoresDatabases,
            KnownDigest = maySkip ? wanted.Earlier!.ListingDigest : null,
        };

        Hook? HookOf(IReadOnlyList<string>? command) =>
            container is not null && command is [_, ..] ? new Hook(container, command, wanted.Hook!.Timeout) : null;
    }

    /// <param name="directories">Null for a mounted volume.</param>
    /// <returns>Null if the pass has made none.</returns>
    private VolumeSnapshot? SnapshotOf(
        WantedVolume wanted,
        PassResult pass,
        string? parent,
        DateTimeOffset startedAt,
        NodeDirectories? directories
    )
    {
        // restic makes no snapshot if it would be the same as its parent.
        if (
            pass.SummaryWith(wanted.Earlier) is not { } summary
            || (summary.TextAt("snapshot_id") ?? parent) is not { } id
        )
        {
            return null;
        }

        var volume = wanted.Volume;
        var files = (long?)summary["total_files_processed"] ?? 0;
        return new VolumeSnapshot
        {
            Name = volume.Name,
            Volume = volume.Volume,
            Uid = volume.Uid,
            Node = wanted.Node!,
            IsPinned = cluster.IsPinned(volume),
            Path = volume.Path ?? "",
            MountedType = volume.MountedType,
            StorageClass = volume.StorageClass,
            RestoredFrom = volume.RestoredFrom ?? wanted.Earlier?.RestoredFrom,
            Placement =
                cluster.PodsOf(volume).FirstOrDefault(pod => !pod.IsHelper)?.Placement ?? wanted.Earlier?.Placement,
            SnapshotPath = pass.SnapshotPath,
            Snapshot = id,
            Repository = Repository,
            ListingDigest = wanted.Excluded is [] ? pass.DigestFor(files) : null,
            LeftOut = pass.LeftOut.Patterns is [] ? null : pass.LeftOut.Patterns,
            CapturedAt = startedAt,
            Files = files,
            Bytes = (long?)summary["total_bytes_processed"] ?? 0,
            AddedBytes = ((long?)summary["data_added_packed"] ?? 0) + (wanted.FirstPass?.AddedBytes ?? 0),
            IsIncomplete = !pass.IsComplete || wanted.UnsharedNodes.Count > 0,
            Mounts = directories?.MountsOf(volume.Path!),
            DirectoryId = directories?.Directories[volume.Path!].Id,
        };
    }

    private static string[] ResticOptions(WantedVolume wanted, string? parent, bool isBackground) =>
        [
            $"--host={wanted.Node}",
            $"--tag={(wanted is { Excluded: [], IsPreload: false } ? wanted.Volume.Name : StoredPart.Tag)}",
            // On a slow link, an upload may wait long for its turn. After a network failure, a hook must not wait that long.
            $"--stuck-request-timeout={(isBackground ? "1h" : "5m")}",
            .. parent is null ? (string[])["--force"] : [$"--parent={parent}", "--skip-if-unchanged"],
        ];
}
