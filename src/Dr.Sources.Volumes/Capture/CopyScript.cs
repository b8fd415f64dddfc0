using System.Text;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Capture;

/// <summary>The script that <see cref="NodeBackup"/> runs to copy one volume, and the meaning of its output.</summary>
internal static class CopyScript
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
        container=$2 seconds=$3 before=$4 after=$5 background=$6 known=$7; shift 7
        [ -z "$background" ] || lower
        record() {
          list | file=$1 awk '
            { print >ENVIRON["file"] }
            $1 == "f" { files++; bytes+=$2 }
            NR % 10000 == 0 { printf "listed %d %.0f\n", files, bytes; fflush() }
            END { printf "listed %d %.0f\n", files, bytes }' && [ -s "$1" ]
        }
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
        printf 'path '; printf '%s' "/${target#/}" | base64 -w 0; echo
        for stage in "$path"/.dr-restore-*; do
          if [ -e "$stage/cleared" ] || { [ -e "$stage/staged" ] && [ -e "$path/.dr-before-${stage##*/.dr-restore-}" ]; }; then echo 'half restored'; fi
        done
        root=$(printf '%s' "$path" | sed 's/[][\\*?]/\\&/g')
        for option; do shift; [ "${option#/}" = "$option" ] || option="--exclude=$root$option"; set -- "$@" "$option"; done
        digest=
        if record "$work/before"; then digest=$({ printf '%s\n' "$target"; cat "$work/before"; } | sha256sum | cut -c 1-64); else rm -f "$work/before"; fi
        echo "digest $digest"
        if [ -n "$known" ] && [ "$known" = "$digest" ]; then
          databases <"$work/before" 2>/dev/null; echo unchanged; echo 'same as parent'
          intact || exit 92
          exit 0
        fi
        [ -z "$container" ] || list | databases
        if hook "$before"; then stock backup --json "$@" -- "$target"; status=$?; else printf '%s\n' "$why" >&2; status=91; fi
        if [ -z "$container" ] && { [ $status = 0 ] || [ $status = 3 ]; }; then
          if record "$work/after"; then databases <"$work/after"; changes "$work/before" "$work/after"; else list | databases; fi 2>/dev/null
        fi
        intact || status=92
        exec 4<&-
        hook "$after" || printf 'after failed: %s\n' "$why"
        exit $status
        """;

    public static string For(bool isMounted) => (isMounted ? OfMount : OfDirectory) + FileScan.Functions + Script;

    public static bool IsAbsent(HostResult result) => result.ExitCode is NoDirectory or NotMounted;

    /// <inheritdoc cref="VolumeSnapshot.SnapshotPath"/>
    public static string PathOf(string[] lines) =>
        Encoding.UTF8.GetString(Convert.FromBase64String(ValueOf(lines, "path ")!));

    /// <inheritdoc cref="CopyResult.AfterFailure"/>
    public static string? AfterFailureOf(string[] lines) => ValueOf(lines, AfterFailed);

    /// <summary>The summary of restic. If it did not run because nothing had changed, the one that it would have printed.</summary>
    public static JsonObject? SummaryOf(HostResult result, string[] lines, VolumeSnapshot? parent) =>
        lines.Contains("same as parent")
            ? new() { ["total_files_processed"] = parent!.Files, ["total_bytes_processed"] = parent.Bytes }
            : ResticOutput.Summary(result);

    /// <inheritdoc cref="VolumeSnapshot.ListingDigest"/>
    /// <param name="files">How many restic has found. A listing that lacks some cannot show their changes.</param>
    public static string? DigestOf(string[] lines, long files) =>
        lines.Contains("unchanged") && ValueOf(lines, "listed ")?.Split(' ')[0] == $"{files}"
            ? ValueOf(lines, "digest ")
            : null;

    // Only the first line goes into the manifest. The second may name files, or quote the pod.
    public static SourceUnavailableException Problem(WantedVolume wanted, HostResult result) =>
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

    private static string? ValueOf(string[] lines, string label) =>
        lines.LastOrDefault(line => line.StartsWith(label, StringComparison.Ordinal))?[label.Length..];
}
