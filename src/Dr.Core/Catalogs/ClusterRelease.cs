using Dr.Errors;
using Dr.Json;
using Dr.Manifests;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Catalogs;

/// <summary>The user's signed statement that the data of a replaced cluster is no longer needed.</summary>
/// <remarks>It is stored among the holds of that cluster's points and of the newest, and so lasts for as long as it is needed.</remarks>
/// <param name="Uid">See <see cref="ClusterLife.Uid"/>.</param>
public sealed record ClusterRelease(ClusterName Cluster, string Uid, string Because, string Who, DateTimeOffset At)
{
    public const string FormatName = "dr-cluster-release";

    // Earlier releases ignore a document that ends with "-released" and is not a hold.
    internal const string Word = "cluster-released";

    public string Format { get; init; } = FormatName;

    public string Version { get; init; } = "1.0";

    /// <summary>Adds the replaced clusters that the manifests record.</summary>
    /// <remarks>What the points of an earlier release have left behind may have been restored long ago, without a record.</remarks>
    internal static async Task<CatalogListing> AddReplacedAsync(
        CatalogListing listing,
        IObjectReader reader,
        StoreLayout layout,
        IReadOnlyList<TrustedKey> trusted,
        CancellationToken cancellationToken
    )
    {
        var lives = ClusterLives.Of(
            listing.Points.Select(entry => entry.Point).Where(point => point.Lives is not null)
        );
        var replaced = lives.Where(life => life.ReplacedAt is not null).ToList();
        return listing with { Replaced = await ApplyAsync(replaced, reader, layout, trusted, cancellationToken) };
    }

    /// <summary>Marks the lives that were released since the last backup.</summary>
    internal static async Task<IReadOnlyList<ClusterLife>> ApplyAsync(
        IReadOnlyList<ClusterLife> lives,
        IObjectReader reader,
        StoreLayout layout,
        IReadOnlyList<TrustedKey> trusted,
        CancellationToken cancellationToken
    )
    {
        if (!lives.Any(life => life.IsAwaited))
        {
            return lives;
        }
        var releases = await reader
            .ListAsync(layout.HoldsPrefix, cancellationToken)
            .Where(entry => $"{entry.Key}".EndsWith($"-{Word}.json", StringComparison.Ordinal))
            .Select(async (entry, stop) => await FindAsync(reader, entry.Key, trusted, stop))
            .OfType<ClusterRelease>()
            .Where(release => release.Cluster == layout.Cluster)
            .ToListAsync(cancellationToken);
        return [.. lives.Select(life => life with { ReleasedAt = life.ReleasedAt ?? ReleaseOf(life)?.At })];

        ClusterRelease? ReleaseOf(ClusterLife life) =>
            releases.Find(release => release.Uid == life.Uid && release.At >= life.ReplacedAt);
    }

    // A release that cannot be read or trusted does not count, so that an error never deletes a point.
    private static async Task<ClusterRelease?> FindAsync(
        IObjectReader reader,
        ObjectKey key,
        IReadOnlyList<TrustedKey> trusted,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var bytes = await SignedDocuments.ReadAsync(reader, key, trusted, cancellationToken);
            return DocumentFormat.Parse<ClusterRelease>(bytes, FormatName, $"{key}");
        }
        catch (DrException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }
}
