using System.Collections.Concurrent;

namespace Dr.Service.Following;

/// <summary>The latest status of each followed source.</summary>
internal sealed class FollowTracker
{
    private readonly ConcurrentDictionary<(ClusterName Cluster, string Source), FollowStatus> _statuses = new();

    public IReadOnlyList<FollowStatus> All =>
        [.. _statuses.Values.OrderBy(status => status.Source, StringComparer.Ordinal)];

    public IReadOnlyList<FollowStatus> Of(ClusterName cluster) => [.. All.Where(status => status.Cluster == cluster)];

    public void Add(FollowStatus status) => _statuses[(status.Cluster, status.Source)] = status;

    /// <returns>The status before the change.</returns>
    public FollowStatus Change(ClusterName cluster, string source, Func<FollowStatus, FollowStatus> change)
    {
        lock (_statuses)
        {
            var before = _statuses[(cluster, source)];
            Add(change(before));
            return before;
        }
    }
}
