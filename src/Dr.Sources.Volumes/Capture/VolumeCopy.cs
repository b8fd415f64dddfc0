using System.Text;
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
    private const int NoDirectory = 90;
    private const int BeforeFailed = 91;
    private const int NotMounted = 92;
    private const int NotReadable = 93;
    private const string AfterFailed = "after failed: ";

    private const string OfDirectory = """
        path=$(readlink -e -- "$1") && [ -d "$path" ] && [ "$path" != / ] || exit 90
        target=$path; intact() { true; }

        """;

    // The open directory keeps the kubelet from unmounting the volume unnoticed. The snapshot has only the mount point's own name, which is
    // the same for every pod, so restic recognizes unchanged files. Unlike `.`, it includes the owner and mode of the volume's root.
    private const string OfMount = """
        path=$1 target=${1##*/}
        intact() { mountpoint -q "$path" && [ "$path" -ef /dev/fd/4 ]; }
        mountpoint -q "$path" || exit 92
        command exec 4<"$path" || exit 93
        cd "${path%/*}" && intact || exit 92

        """;

    // The hooks run from the node, so that the second one also runs if Dr is killed or loses the connection. Dr has quoted their words.
    // An option that starts with a slash is a pattern to exclude, relative to the volume.
    private const string Script = """
        container=$2 seconds=$3 before=$4 after=$5; shift 5
        hook() {
          [ -n "$1" ] || return 0
          eval "set -- $1"
          id=${container#*://}; PATH=$PATH:/var/lib/rancher/rke2/bin
          [ ! -S /run/k3s/containerd/containerd.sock ] || export CONTAINERD_ADDRESS=/run/k3s/containerd/containerd.sock
          case $container in
            (containerd:*)
              timeout "$seconds" ctr -n k8s.io tasks exec --exec-id "dr-$$-$(date +%N)" "$id" "$@" ;;
            (docker:*)
              timeout "$seconds" docker exec "$id" "$@" ;;
            (*)
              timeout "$seconds" crictl exec "$id" "$@" ;;
          esac >/dev/null 2>"$work/hook" 3<&- && return 0
          why=$(printf 'exit code %s %s' $? "$(tail -n 1 "$work/hook")")
          return 1
        }
        printf '%s' "/${target#/}" | base64 -w 0; echo
        for stage in "$path"/.dr-restore-*; do
          if [ -e "$stage/cleared" ] || { [ -e "$stage/staged" ] && [ -e "$path/.dr-before-${stage##*/.dr-restore-}" ]; }; then echo 'half restored'; fi
        done
        root=$(printf '%s' "$path" | sed 's/[][\\*?]/\\&/g')
        for option; do shift; [ "${option#/}" = "$option" ] || option="--exclude=$root$option"; set -- "$@" "$option"; done
        if [ -n "$container" ]; then list | databases; else list >"$work/before" || rm -f "$work/before"; fi
        if hook "$before"; then stock backup --json "$@" -- "$target"; status=$?; else printf '%s\n' "$why" >&2; status=91; fi
        if [ -z "$container" ] && { [ $status = 0 ] || [ $status = 3 ]; }; then
          if list >"$work/after"; then databases <"$work/after"; changes "$work/before" "$work/after"; else list | databases; fi 2>/dev/null
        fi
        intact || status=92
        exec 4<&-
        hook "$after" || printf 'after failed: %s\n' "$why"
        exit $status
        """;

    private static readonly TimeSpan s_cleanup = TimeSpan.FromSeconds(10);

    public IHost Host => node.Host;

    public SessionHost Node => node;

    /// <summary>Copies a volume again, and reads only the files that changed since that copy.</summary>
    public async Task<CopyResult> RepeatAsync(CopyResult first, CancellationToken cancellationToken)
    {
        var last = await RunAsync(first.Wanted, first.Mount, first.Fresh!.Snapshot, cancellationToken);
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
            wanted.Earlier is { } earlier && (mount is not null || earlier.Node == wanted.Node)
                ? earlier.Snapshot
                : null,
            cancellationToken
        );

    private async Task<CopyResult> RunAsync(
        WantedVolume wanted,
        (ClusterPod Pod, string Point)? mount,
        string? parent,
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
        var result = await node.Restic.RunAsync(
            node.Rights,
            (mount is null ? OfDirectory : OfMount) + FileScan.Functions + Script,
            [
                mount?.Point ?? volume.Path!,
                container ?? "",
                $"{(long)timeLimit.TotalSeconds}",
                Words(hook?.Before),
                Words(hook?.After),
                .. ResticOptions(wanted, parent),
            ],
            node.Timeout,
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
        var summary = ResticOutput.Summary(result);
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
                    SnapshotPath = Encoding.UTF8.GetString(Convert.FromBase64String(lines[0])),
                    Snapshot = id,
                    CapturedAt = startedAt,
                    Files = files,
                    Bytes = (long?)summary["total_bytes_processed"] ?? 0,
                    AddedBytes = (long?)summary["data_added_packed"] ?? 0,
                    IsIncomplete = !ResticOutput.IsComplete(result) || wanted.UnsharedNodes.Count > 0,
                    Mounts = directories?.MountsOf(volume.Path!),
                    DirectoryId = directories?.Directories[volume.Path!].Id,
                }
                : null;
        return new CopyResult(wanted, snapshot, snapshot is { IsIncomplete: false } ? null : Problem(wanted, result))
        {
            AfterFailure = lines
                .FirstOrDefault(line => line.StartsWith(AfterFailed, StringComparison.Ordinal))
                ?[AfterFailed.Length..],
            Scan = FileScan.Parse(lines),
            IsHalfRestored = lines.Contains("half restored"),
            IsAbsent = result.ExitCode is NoDirectory or NotMounted,
        };
    }

    private static string Words(IReadOnlyList<string>? command) =>
        string.Join(' ', (command ?? []).Select(SshCommandLine.Quote));

    // Only the first line goes into the manifest. The second may name files, or quote the pod.
    private static SourceUnavailableException Problem(WantedVolume wanted, HostResult result) =>
        result.ExitCode switch
        {
            0 when wanted.UnsharedNodes.Count > 0 => new(
                $"only the files on {wanted.Node} were copied; its pods on {string.Join(", ", wanted.UnsharedNodes)} use another directory",
                $"mount a shared file system at {wanted.Volume.Path} on these nodes, or give each pod its own claim"
            ),
            NoDirectory => new(
                $"{wanted.Volume.Path} on {wanted.Node} is missing, is not a directory, or is the root directory",
                "check the node's disk and that Dr logs in as root or with sudo, or list the volume under volumes.exclude in dr.yaml"
            ),
            NotMounted => new(
                $"it was unmounted on {wanted.Node} during the backup",
                "run the backup again when its pod is running"
            ),
            NotReadable
            or ResticOutput.SomeFilesUnread
                when wanted.Volume.MountedType is not null
                    && result.Error.Contains("permission denied", StringComparison.OrdinalIgnoreCase) => new(
                $"root on {wanted.Node} may not read some of its files\n{ResticOutput.Reason(result)}",
                "if it is an NFS export with root_squash, export it to the nodes with no_root_squash; otherwise check that Dr logs in as root or with sudo"
            ),
            BeforeFailed => new(
                $"the command before the backup failed\n{result.LastLine}",
                $"try the command with `kubectl exec`, and correct {wanted.Hook?.Key} in dr.yaml"
            ),
            ResticOutput.SomeFilesUnread => new(
                $"restic could not read some files on {wanted.Node}\n{ResticOutput.Reason(result)}",
                "check the node's disk, and that Dr logs in as root or with sudo"
            ),
            _ => new(
                $"restic failed on {wanted.Node} with exit code {result.ExitCode}\n{ResticOutput.Reason(result)}",
                "run the backup in a terminal to see restic's error"
            ),
        };

    private static IEnumerable<string> ResticOptions(WantedVolume wanted, string? parent) =>
        [
            $"--host={wanted.Node}",
            $"--tag={(wanted.Excluded.Count == 0 ? wanted.Volume.Name : StoredPart.Tag)}",
            "--no-scan",
            // A restore onto a mount point keeps the old data inside it.
            "--exclude=.dr-before-*",
            "--exclude=.dr-restore-*",
            $"--exclude={NodeSession.ScratchPrefix}*",
            .. wanted.Excluded,
            .. parent is null ? (string[])["--force"] : [$"--parent={parent}", "--skip-if-unchanged"],
        ];
}
