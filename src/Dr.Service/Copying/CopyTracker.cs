using System.Collections.Concurrent;
using Dr.Application.Configuration;
using Dr.Copies;
using Dr.Segments;
using Dr.Service.Following;
using Dr.Service.Watching;

namespace Dr.Service.Copying;

/// <summary>The latest status of each copy. The lag is computed when it is read, so it keeps growing while a copy hangs.</summary>
internal sealed class CopyTracker(
    DrConfiguration configuration,
    ProtectionTracker protection,
    FollowTracker followed,
    TimeProvider clock
)
{
    private readonly ConcurrentDictionary<(ClusterName Cluster, string Name), CopyStatus> _statuses = new(
        from cluster in configuration.Clusters
        from copy in configuration.Copies
        select KeyValuePair.Create(
            (cluster.Name, copy.Name),
            new CopyStatus(cluster.Name, copy.Name, clock.GetUtcNow())
        )
    );

    public IEnumerable<CopyStatus> All => configuration.Clusters.SelectMany(cluster => Of(cluster.Name));

    public IReadOnlyList<CopyStatus> Of(ClusterName cluster) =>
        [.. configuration.Copies.Select(copy => WithLag(_statuses[(cluster, copy.Name)]))];

    /// <summary>The primary's newest segment of each followed source.</summary>
    public IEnumerable<SegmentHeader> NewestSegments(ClusterName cluster) =>
        followed.Of(cluster).Select(source => source.Newest).OfType<SegmentHeader>();

    /// <returns>The status before the change.</returns>
    public CopyStatus Change(ClusterName cluster, string name, Func<CopyStatus, CopyStatus> change)
    {
        lock (_statuses)
        {
            var before = _statuses[(cluster, name)];
            _statuses[(cluster, name)] = change(before);
            return before;
        }
    }

    private CopyStatus WithLag(CopyStatus status)
    {
        var now = clock.GetUtcNow();
        var lag = CopyLag.Of(
            protection.Find(status.Cluster)?.Listing.UsableSince() ?? [],
            status.NewestPoint,
            NewestSegments(status.Cluster).Select(last => (last.Source, last.Chain, last.Until)),
            status.NewestSegments,
            now
        );
        // Until a point was seen in the copy, it may have everything from before the start.
        return status with
        {
            Lag = status.NewestPoint is null && lag > now - status.Started ? now - status.Started : lag,
        };
    }
}
