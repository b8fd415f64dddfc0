using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Volumes.Restic;

/// <summary>A snapshot of some files that become part of a volume's snapshot. No point names it.</summary>
internal sealed record StoredPart(string Snapshot, long AddedBytes)
{
    /// <summary>Of snapshots that must not be restored by themselves.</summary>
    public const string Tag = "dr-intermediate";

    private const string Script = """
        cd "$1" || exit 1; shift
        while IFS= read -r name <&3 && [ -n "$name" ]; do printf '%s\n' "$name"; done >"$work/names"
        lower
        stock backup --json --no-scan --force --files-from-verbatim "$work/names" "$@"
        """;

    private static readonly TimeSpan s_cleanup = TimeSpan.FromSeconds(10);

    /// <param name="names">Entries of the directory, without line breaks. They are the root of the snapshot.</param>
    /// <exception cref="DrException">A file could not be read, or the node or the store failed.</exception>
    public static async Task<StoredPart> StoreAsync(
        NodeBackup node,
        string step,
        string directory,
        IReadOnlyList<string> names,
        CancellationToken cancellationToken
    )
    {
        var result = await node.RunAsync(
            step,
            Script,
            [directory, $"--host={node.Restic.Host.Name}", $"--tag={Tag}", NodeBackup.Connections],
            s_cleanup,
            cancellationToken,
            [.. names, ""]
        );
        return ResticOutput.IsComplete(result) && ResticOutput.Summary(result) is { } summary
            ? new StoredPart(summary.TextAt("snapshot_id")!, (long?)summary["data_added_packed"] ?? 0)
            : throw new SourceUnavailableException(
                $"restic could not read its files on {node.Restic.Host.Name}\n{ResticOutput.Reason(result)}",
                "check that its pod is running, then run the backup again"
            );
    }
}
