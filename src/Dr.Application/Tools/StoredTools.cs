using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Json;
using Dr.Modules.Sandboxes;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Application.Tools;

/// <summary>Keeps a cluster's programs in the store under a signature, so that every machine that trusts the points can use them.</summary>
public static class StoredTools
{
    /// <summary>Installs the store's newest programs on this machine, unless it has them. It never contacts the cluster.</summary>
    /// <returns>Why that failed; null if it did not, or if the store has none.</returns>
    public static async Task<DrException?> UpdateAsync(
        DrConfiguration configuration,
        ClusterOptions cluster,
        ProgramEnvironment environment,
        CancellationToken cancellationToken
    )
    {
        try
        {
            using var points = new ConfiguredPoints(configuration, cluster, environment);
            var stored = await points
                .Reader.ListAsync(points.Layout.ToolsPrefix, cancellationToken)
                .ToListAsync(cancellationToken);
            var newest = stored.FindLast(entry => $"{entry.Key}".EndsWith(".json", StringComparison.Ordinal));
            if (newest is null)
            {
                return null;
            }

            var set = ToolSet.Parse(
                await SignedDocuments.ReadAsync(points.Reader, newest.Key, points.Trusted, cancellationToken),
                $"{newest.Key}"
            );
            // This machine may have a good copy, and would then never read those that a rescue machine needs.
            if (
                set.Programs.FirstOrDefault(tool =>
                    !stored.Exists(entry =>
                        entry.Key == points.Layout.Tool(set.FetchedAt, tool.Name) && entry.Size == tool.StoredSize
                    )
                ) is
                { } lost
            )
            {
                return new IntegrityException(
                    $"{points.Layout.Tool(set.FetchedAt, lost.Name)} is missing or truncated",
                    "run `dr-service tools fetch`"
                );
            }

            var folder = new ToolFolder(cluster.Proof);
            if (
                set.Cluster == cluster.Name
                && set.Machine == ServerPrograms.Machine
                && !(folder.Read()?.FetchedAt >= set.FetchedAt)
            )
            {
                await folder.InstallAsync(
                    set,
                    tool =>
                        points.Reader.OpenAsync(
                            points.Layout.Tool(set.FetchedAt, tool.Name),
                            0,
                            null,
                            cancellationToken
                        ),
                    environment.Clock,
                    cancellationToken
                );
            }

            return null;
        }
        catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
        {
            return exception;
        }
    }

    /// <param name="packed">By name: each program, compressed with gzip.</param>
    public static async Task PutAsync(
        IObjectStore store,
        StoreLayout layout,
        ToolSet set,
        IReadOnlyDictionary<string, byte[]> packed,
        SigningKey key,
        CancellationToken cancellationToken
    )
    {
        set = set with
        {
            Programs = [.. set.Programs.Select(tool => tool with { StoredSize = packed[tool.Name].Length })],
        };
        foreach (var tool in set.Programs)
        {
            await store.PutAsync(
                layout.Tool(set.FetchedAt, tool.Name),
                new MemoryStream(packed[tool.Name]),
                cancellationToken
            );
        }

        await SignedDocuments.CommitAsync(
            store,
            layout.ToolSet(set.FetchedAt),
            DrJson.ToBytes(set),
            key,
            cancellationToken
        );
    }
}
