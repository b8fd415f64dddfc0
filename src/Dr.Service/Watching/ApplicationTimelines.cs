using Dr.Errors;
using Dr.Modules.Sources;
using Dr.Protection;

namespace Dr.Service.Watching;

/// <summary>Reads the timeline of an application when its page is opened, and at most once a minute.</summary>
internal sealed class ApplicationTimelines(ClusterCatalogs catalogs, TimeProvider clock)
{
    private static readonly TimeSpan s_kept = TimeSpan.FromMinutes(1);

    private readonly Dictionary<(ClusterName, string), (DateTimeOffset At, Task<RestorableMoments> Reading)> _recent =
    [];
    private readonly Lock _lock = new();

    /// <exception cref="DrException">The store cannot be read.</exception>
    public Task<RestorableMoments> ReadAsync(ClusterProtection seen, string application)
    {
        lock (_lock)
        {
            var now = clock.GetUtcNow();
            foreach (var (old, _) in _recent.Where(entry => (now - entry.Value.At).Duration() > s_kept).ToList())
            {
                _recent.Remove(old);
            }

            var key = (seen.Cluster, application);
            if (!_recent.TryGetValue(key, out var known) || known.At < seen.At)
            {
                // Several requests wait for it, so none may cancel it.
                _recent[key] = known = (
                    now,
                    Task.Run(() =>
                        catalogs
                            .ProtectionOf(seen.Cluster)
                            .ReadMomentsAsync(
                                catalogs.Of(seen.Cluster),
                                seen.Listing,
                                application,
                                CancellationToken.None
                            )
                    )
                );
            }

            return known.Reading;
        }
    }
}
