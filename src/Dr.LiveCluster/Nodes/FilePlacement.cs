using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Recovery.Running;

namespace Dr.LiveCluster.Nodes;

/// <summary>Writes files to their captured paths on the host of a step.</summary>
public sealed class FilePlacement(HostSet hosts, StepContext context)
{
    // A file with other content is either left alone and printed, or kept beside the new one. The rename leaves no partial file.
    private const string Script = """
        set -e; folder=$1; shift
        (umask 077; mkdir -p "$folder"); exec 9<"$folder"; flock 9
        staged=$folder/files; rm -rf "$staged"; mkdir -m 700 "$staged"; trap 'rm -rf "$staged"' EXIT
        base64 -d | tar -C "$staged" -xp
        (cd "$staged"; find . -type f) | while IFS= read -r file; do
          target=${file#.}
          ! cmp -s "$staged/$file" "$target" || continue
          [ ! -e "$target" ] || [ "$2" = replace ] || { printf '%s\n' "$target"; continue; }
          (umask 022; mkdir -p "$(dirname "$target")")
          [ ! -e "$target" ] || [ -e "$target.before-$1" ] || cp -p "$target" "$target.before-$1"
          new=$(dirname "$target")/.dr-new
          install -m "$(stat -c %a "$staged/$file")" "$staged/$file" "$new"
          sync "$new"; mv -fT "$new" "$target"
        done
        """;

    /// <summary>Writes over existing files.</summary>
    public Task ReplaceAsync(IEnumerable<BundleFile> files, CancellationToken cancellationToken) =>
        PlaceAsync([.. files], "replace", cancellationToken);

    /// <summary>Writes the files that the host lacks.</summary>
    /// <returns>A notice for each file that it has with other content.</returns>
    public async Task<IReadOnlyList<Finding>> AddAsync(
        IEnumerable<BundleFile> files,
        CancellationToken cancellationToken
    ) =>
        [
            .. (await PlaceAsync([.. files], "keep", cancellationToken))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(path => new Finding(
                    Severity.Notice,
                    Codes.Kubeadm.FileKept,
                    context.Step.Host!,
                    $"{path} on {context.Step.Host} differs from the captured file, and was left as it is",
                    $"`dr-restore ls POINT {context.Step.Part}` lists the captured files"
                )),
        ];

    private async Task<string> PlaceAsync(
        IReadOnlyList<BundleFile> files,
        string mode,
        CancellationToken cancellationToken
    )
    {
        if (files.Count == 0)
        {
            return "";
        }

        var entry = context.Plan.Inventory.Host(context.Step.Host!);
        var command = HostCommand.Syncing(Script, $"{entry.Directory}/.dr", $"{context.Plan.Run}", mode) with
        {
            Input = Convert.ToBase64String(BundleArchive.Write(files)),
        };
        return await hosts[entry.Name].RequireAsync("write the captured files", command, cancellationToken);
    }
}
