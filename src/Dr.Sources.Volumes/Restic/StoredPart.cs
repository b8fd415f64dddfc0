using System.Text;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Node.Protocol;

namespace Dr.Sources.Volumes.Restic;

/// <summary>A snapshot of some files that become part of a volume's snapshot. No point names it.</summary>
internal sealed record StoredPart(string Snapshot, long AddedBytes)
{
    /// <summary>Of snapshots that must not be restored by themselves.</summary>
    public const string Tag = "dr-intermediate";

    /// <summary>The name of the only file of <see cref="StoreOutputAsync"/>.</summary>
    public const string Output = "stdin";

    /// <param name="names">Entries of the directory, without line breaks. They are the root of the snapshot.</param>
    /// <exception cref="DrException">A file could not be read, or the node or the store failed.</exception>
    public static Task<StoredPart> StoreAsync(
        NodeBackup node,
        string step,
        string directory,
        IReadOnlyList<string> names,
        CancellationToken cancellationToken
    )
    {
        var input = Encoding.UTF8.GetBytes(string.Concat(names.Select(name => $"{name}\n")));
        return RunAsync(node, step, directory, ["--files-from-verbatim=-"], input, cancellationToken);
    }

    /// <summary>Stores what dr-node prints with these arguments.</summary>
    /// <exception cref="DrException">That has failed, or the node or the store.</exception>
    public static Task<StoredPart> StoreOutputAsync(
        NodeBackup node,
        string step,
        IEnumerable<string> arguments,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            node,
            step,
            "/",
            ["--stdin-from-command", "--", .. node.Program.Command, .. arguments],
            [],
            cancellationToken
        );

    private static async Task<StoredPart> RunAsync(
        NodeBackup node,
        string step,
        string directory,
        string[] source,
        byte[] input,
        CancellationToken cancellationToken
    )
    {
        string[] options = ["--force", $"--host={node.Restic.Host.Name}", $"--tag={Tag}", .. source];
        var result = await node.RunAsync(
            step,
            TimeSpan.Zero,
            async (session, stop) =>
            {
                await session.Node.RequestAsync(new LowerPriority(), stop);
                return await session.BackUpAsync(directory, options, input, stop);
            },
            cancellationToken
        );
        return ResticOutput.IsComplete(result) && ResticOutput.Summary(result) is { } summary
            ? new StoredPart(summary.TextAt("snapshot_id")!, (long?)summary["data_added_packed"] ?? 0)
            : throw new SourceUnavailableException(
                $"restic could not read its files on {node.Restic.Host.Name}\n{ResticOutput.Reason(result)}",
                "check that its pod is running, then run the backup again"
            );
    }
}
