using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Modules.Topology;
using Dr.Proofs;
using Dr.Sources.Volumes.Format;

namespace Dr.Service.Commands;

/// <summary>The point and the stored changes from which a restore of new captures will start.</summary>
/// <param name="Newest">The newest point with volumes; null if there is none.</param>
/// <param name="HasChanges">Whether changes of etcd are stored, so that objects can be restored to the moment of a capture.</param>
/// <param name="IsFollowed">Whether those changes reach the present.</param>
internal sealed record CaptureBase(CatalogEntry? Newest, bool HasChanges, bool IsFollowed)
{
    /// <inheritdoc cref="ContinuousOptions.Databases"/>
    public bool HasDatabaseLogs { get; init; }

    public static async Task<CaptureBase> ReadAsync(
        ConfiguredPoints points,
        ClusterOptions cluster,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var listing = await points.ListAsync(cancellationToken);
        var newest = listing.Points.FirstOrDefault(entry => entry.Point.Sources.Contains(VolumesFacts.Source));
        if (
            cluster.Continuous is not { } continuous
            || await points.Segments.OutlineAsync(RestoreParts.Etcd, cancellationToken) is not [.., var chain]
        )
        {
            return new(newest, HasChanges: false, IsFollowed: false)
            {
                HasDatabaseLogs = cluster.Continuous?.Databases == true,
            };
        }

        var last = await points.Segments.FirstIntactAsync(chain, chain.Numbers.Reverse(), cancellationToken);
        var isFollowed = last is { Gap: null } && clock.GetUtcNow() - last.WrittenAt <= continuous.CatchUpTimeout;
        return new(newest, HasChanges: true, isFollowed) { HasDatabaseLogs = continuous.Databases };
    }

    /// <returns>Null if <c>dr-restore restore --at</c> can return to these snapshots.</returns>
    public string? FindWhyPointIsNeeded(IEnumerable<VolumeSnapshot> snapshots)
    {
        if (Newest is null)
        {
            return "a restore starts from a point with volumes, and no point has them";
        }

        var names = snapshots.Select(snapshot => snapshot.Application());
        if (
            Newest.ControlPlane == PointState.Suspect
            || Newest.Damage.Any(damage => names.Contains(damage.Application))
        )
        {
            return $"a restore starts from the point {Newest.Point.Id}, which is suspect";
        }

        if (HasChanges)
        {
            return IsFollowed
                ? null
                : "the changes of etcd are not being stored, so a restore cannot reach this moment";
        }

        var claims = snapshots.Where(snapshot => !snapshot.IsUnbound()).Select(snapshot => snapshot.Name);
        return
            Newest.Point.Sources.Contains(RestoreParts.Objects)
            && claims.Except(VolumesFacts.KnownTo(Newest.Point.Manifest)).ToList() is [_, ..] added
            ? $"`dr-restore restore` needs a point with the claim, and the newest lacks {string.Join(", ", added)}"
            : null;
    }
}
