using System.Collections.Concurrent;
using Dr.Modules.Sources;
using Dr.Segments;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Logs;

namespace Dr.Sources.Volumes.Following;

/// <summary>Searches the nodes for primaries until it is disposed, and keeps a follower for each database.</summary>
internal sealed class FollowedDatabases : IAsyncDisposable
{
    private static readonly TimeSpan s_tick = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, LogFollower> _followers = new();
    private readonly ConcurrentDictionary<string, NodeSearch> _nodes = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly VolumeOptions _options;
    private readonly SourceContext _context;
    private readonly LogUploads _uploads;
    private readonly TimeSpan _every;
    private readonly Task _running;
    private volatile ClusterStorage? _cluster;
    private volatile StreamEnd? _failure;

    /// <param name="index">The last one in the store.</param>
    public FollowedDatabases(VolumeOptions options, SourceContext context, LogUploads uploads, StreamIndex index)
    {
        _options = options;
        _context = context;
        _uploads = uploads;
        _every = TimeSpan.FromSeconds(index.EverySeconds);
        foreach (var end in index.Streams.Where(end => end.Stream is not null))
        {
            FollowerOf(end);
        }

        _running = Task.Run(() => RunAsync(_stop.Token));
    }

    // For new databases. A search lists all pods of the cluster.
    private TimeSpan SearchInterval => TimeSpan.FromSeconds(Math.Min(60, 6 * _every.TotalSeconds));

    public List<StreamEnd> ListEnds()
    {
        var refused = _nodes.Values.SelectMany(node => node.Refused).ToList();
        var followed = _followers.Values.Select(follower => follower.Describe(_cluster, refused)).ToList();
        var others = refused.ExceptBy(followed.Select(end => end.Subject), end => end.Subject);
        return
        [
            .. followed
                .Concat(others)
                .Append(_failure)
                .OfType<StreamEnd>()
                .OrderBy(end => end.Subject, StringComparer.Ordinal),
        ];
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(_nodes.Values.Select(node => node.Running))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(_followers.Values.Select(follower => follower.Running))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _uploads.Dispose();
        _stop.Dispose();
    }

    private LogFollower FollowerOf(StreamEnd end)
    {
        lock (_followers)
        {
            return _followers.GetOrAdd(end.Stream!, _ => new(end, _uploads, _context, _every, _stop.Token));
        }
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        var clock = _context.Clock;
        long? searchedAll = null;
        var searched = clock.GetTimestamp();
        using var timer = new PeriodicTimer(s_tick, clock);
        do
        {
            // The longer a primary has been away, the less often its namespace is searched.
            var lost = _followers
                .Values.Where(follower => follower.Away / 5 < clock.GetElapsedTime(searched))
                .Select(follower => follower.Namespace)
                .ToList();
            var isDue = searchedAll is null || clock.GetElapsedTime(searchedAll.Value) >= SearchInterval;
            if (isDue || lost.Count > 0)
            {
                searchedAll = isDue ? clock.GetTimestamp() : searchedAll;
                await SearchAsync(isDue ? null : lost, cancellationToken);
                searched = clock.GetTimestamp();
            }

            foreach (var (stream, _) in _followers.Where(pair => pair.Value.Running.IsCompleted))
            {
                _followers.TryRemove(stream, out _);
            }
        } while (await timer.WaitForNextTickAsync(cancellationToken));
    }

    /// <param name="spaces">Null for all namespaces.</param>
    private async Task SearchAsync(List<string>? spaces, CancellationToken cancellationToken)
    {
        try
        {
            _cluster = (await VolumeSite.ReadAsync(_options, _context, cancellationToken)).Cluster;
            _failure = null;
            Retire(_cluster);
        }
        // This is the top of a background task. Without the API server, restarts on the known nodes are still followed.
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            _failure = new("new databases", _failure?.Until ?? _context.Clock.GetUtcNow())
            {
                Problem = LogFollower.ProblemOf(exception),
            };
        }

        if (_cluster is { } cluster)
        {
            var site = new VolumeSite(_options, _options.LoginWith(_context.Configured), cluster, null);
            StartSearches(new VolumeSurvey(_options, _context, site, []), spaces, cancellationToken);
        }
    }

    // No search waits for another, because the node of a lost primary may not answer.
    private void StartSearches(VolumeSurvey survey, List<string>? spaces, CancellationToken cancellationToken)
    {
        var wanted = survey.Wanted.Where(wanted => wanted is { CopiesDatabases: true, Volume.Claim: not null });
        var byNode = new ServerFinder(_options, survey).ByNode(wanted).ToList();
        foreach (
            var node in byNode.Where(node => spaces is null || node.Any(each => spaces.Contains(each.Volume.Namespace)))
        )
        {
            _nodes
                .GetOrAdd(node.Key, name => new(name, _options, FollowerOf, _context.Clock))
                .Start(survey.Site, [.. node.Select(each => each.Volume)], spaces, cancellationToken);
        }

        foreach (
            var name in _nodes
                .Keys.Except(byNode.Select(node => node.Key))
                .Where(name => _nodes[name].Running.IsCompleted)
        )
        {
            _nodes.TryRemove(name, out _);
        }
    }

    private void Retire(ClusterStorage cluster)
    {
        var inUse = _followers
            .Values.Where(follower => follower.Away is null)
            .Select(follower => follower.Claim)
            .ToList();
        foreach (var follower in _followers.Values)
        {
            follower.RetireIfGone(cluster, isReplaced: inUse.Contains(follower.Claim));
        }
    }
}
