using System.Text;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Databases;

/// <summary>Reads small files of a data directory from its snapshot.</summary>
/// <remarks>Its methods throw a <see cref="DrException"/> if the snapshot cannot be read.</remarks>
internal sealed class StoredDirectory(LocalRestic restic, VolumeSnapshot snapshot, SnapshotDatabase database)
{
    private const int MaxBytes = 1 << 20;

    private readonly Dictionary<string, List<JsonObject>> _listings = [];

    public VolumeSnapshot Snapshot => snapshot;

    public SnapshotDatabase Database => database;

    private string Root => $"{snapshot.Snapshot}:{Path.Join(snapshot.SnapshotPath, database.Path)}";

    /// <summary>The names of the regular files of up to 1 MiB in one directory.</summary>
    /// <param name="directory">Relative to the data directory; empty for that itself.</param>
    public async Task<IReadOnlyList<string>> ListAsync(string directory, CancellationToken cancellationToken) =>
        [
            .. from node in await ListNodesAsync(directory, cancellationToken)
            where node.TextAt("type") == "file" && ((long?)node["size"] ?? 0) <= MaxBytes
            select node.TextAt("name"),
        ];

    /// <summary>The names of the directories in the data directory.</summary>
    public async Task<IReadOnlyList<string>> ListDirectoriesAsync(CancellationToken cancellationToken) =>
        [
            .. from node in await ListNodesAsync("", cancellationToken)
            where node.TextAt("type") == "dir"
            select node.TextAt("name"),
        ];

    /// <returns>Nothing unless <see cref="ListAsync"/> has it.</returns>
    public async Task<byte[]> ReadAsync(string file, CancellationToken cancellationToken)
    {
        var names = await ListAsync(FileSamples.DirectoryOf(file), cancellationToken);
        return names.Contains(Path.GetFileName(file))
            ? await RunAsync(["dump", Root, $"/{file}"], cancellationToken)
            : [];
    }

    private async Task<List<JsonObject>> ListNodesAsync(string directory, CancellationToken cancellationToken)
    {
        if (!_listings.TryGetValue(directory, out var nodes))
        {
            var output = await RunAsync(["ls", "--json", Root, $"/{directory}"], cancellationToken);
            _listings[directory] = nodes = [
                .. Encoding.UTF8.GetString(output).Split('\n').Select(ResticOutput.Parse).OfType<JsonObject>(),
            ];
        }

        return nodes;
    }

    private async Task<byte[]> RunAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        using var output = new MemoryStream();
        var result = await restic.ReadAsync(arguments, output, cancellationToken);
        return result.Succeeded
            ? output.ToArray()
            : throw restic.Failure($"read {database} on {snapshot.Name}", result);
    }
}
