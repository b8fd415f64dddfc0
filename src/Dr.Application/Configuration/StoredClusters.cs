using Dr.Infrastructure.CommandLine;
using Dr.Stores;

namespace Dr.Application.Configuration;

/// <summary>Finds the clusters of a store, for the hint of a command that has found no points.</summary>
public static class StoredClusters
{
    /// <returns>Null if the store has the points of a configured cluster, has none at all, or does not answer in time.</returns>
    public static async Task<string?> DescribeAsync(
        DrConfiguration configuration,
        string? asked,
        ProgramEnvironment environment,
        CancellationToken cancellationToken
    )
    {
        var (folders, _) = await CopyQuery.AskAsync(
            configuration,
            configuration.Clusters[0],
            environment,
            async (points, stop) =>
                await points
                    .Reader.ListAsync("", stop)
                    .Select(entry => FolderOf(entry.Key))
                    .OfType<string>()
                    .ToHashSetAsync(cancellationToken: stop),
            cancellationToken
        );
        var prefix = configuration.Store.Prefix is [_, ..] text ? $"{text}/" : "";
        var wanted = asked is null ? configuration.Clusters.Select(cluster => $"{cluster.Name}") : [asked];
        return folders is not { Count: > 0 } || wanted.Any(name => folders.Contains(prefix + name))
            ? null
            : "the store has points of "
                + string.Join(
                    ", ",
                    folders
                        .Order(StringComparer.Ordinal)
                        .Select(folder =>
                            folder.Length == 0 ? "a cluster directly in it, so name the folder above"
                            : folder == prefix + Path.GetFileName(folder) ? Path.GetFileName(folder)
                            : $"{Path.GetFileName(folder)} (with the prefix '{Path.GetDirectoryName(folder)}')"
                        )
                );
    }

    /// <summary>For the key of a manifest: the folder of its cluster. Null for any other key.</summary>
    public static string? FolderOf(ObjectKey key) =>
        $"{key}".Split('/') is [.. var folder, "points", _, StoreLayout.ManifestName] ? string.Join('/', folder) : null;
}
