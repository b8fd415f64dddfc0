using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Restic;

/// <summary>Lists the regular files of a snapshot.</summary>
internal static class SnapshotListing
{
    /// <param name="below">Files or directories, relative to the volume. The empty path stands for all files.</param>
    /// <param name="scratch">A private folder for temporary files.</param>
    public static IAsyncEnumerable<SnapshotFile> ReadAsync(
        LocalRestic restic,
        VolumeSnapshot snapshot,
        IEnumerable<string> below,
        string scratch,
        CancellationToken cancellationToken
    ) =>
        ReadNodesAsync(
                restic,
                snapshot,
                ["--recursive", .. below.Select(path => $"/{path}")],
                scratch,
                cancellationToken
            )
            .Where(node => node.TextAt("type") == "file")
            .Select(node => new SnapshotFile(
                node.TextAt("path")![1..],
                (long?)node["size"] ?? 0,
                $"{node["mtime"]} {node["mode"]} {node["uid"]} {node["gid"]}"
            ));

    /// <summary>The entries of any type that <c>restic ls</c> prints for these arguments.</summary>
    public static async IAsyncEnumerable<JsonObject> ReadNodesAsync(
        LocalRestic restic,
        VolumeSnapshot snapshot,
        IEnumerable<string> arguments,
        string scratch,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        await using var output = new ScratchStream(scratch);
        var result = await restic.ReadAsync(
            ["ls", "--json", $"{snapshot.Snapshot}:{snapshot.SnapshotPath}", .. arguments],
            output,
            cancellationToken
        );
        if (!result.Succeeded)
        {
            throw restic.Failure($"list the files of {snapshot.Name}", result);
        }

        output.Position = 0;
        using var lines = new StreamReader(output);

        while (await lines.ReadLineAsync(cancellationToken) is { } line)
        {
            if (ResticOutput.Parse(line) is { } node)
            {
                yield return node;
            }
        }
    }
}

/// <param name="Path">Relative to the volume.</param>
/// <param name="Metadata">Its modification time, mode and owner.</param>
internal sealed record SnapshotFile(string Path, long Size, string Metadata);
