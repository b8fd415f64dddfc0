using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Copies volumes that belong together, each database by its own mechanism. Where that fails, a plain copy is kept.</summary>
internal sealed class GroupCopy(
    NodeCopies nodes,
    ServerFinder finder,
    ImageCopies images,
    IReadOnlyList<WantedVolume> volumes
)
{
    // A copy that a restart, a promotion or a new tablespace has spoiled is tried once more. A last attempt then copies file by file.
    private const int MaxServerAttempts = 2;

    /// <summary>By volume.</summary>
    private readonly Dictionary<string, CopyResult> _results = [];

    /// <summary>By <see cref="DatabaseServer.Key"/>: why a server is not copied by its own mechanism.</summary>
    private readonly Dictionary<string, DrException> _failures = [];

    /// <summary>The volumes of the servers that have spoiled an attempt.</summary>
    private readonly HashSet<string> _interrupted = [];

    private IReadOnlyList<DatabaseServer> _servers = [];

    /// <param name="hasServers">Whether a server was found when the backup began. Its process is looked up again.</param>
    public async Task<List<CopyResult>> RunAsync(bool hasServers, CancellationToken cancellationToken)
    {
        for (var attempt = 1; _results.Count < volumes.Count; attempt++)
        {
            _servers = hasServers ? await finder.FindAsync(volumes, cancellationToken) : [];
            if (attempt > MaxServerAttempts)
            {
                GiveUpServers(all: attempt > MaxServerAttempts + 1);
            }

            var servers = _servers.Where(server => !_failures.ContainsKey(server.Key));
            var result = await new GroupAttempt(nodes, volumes, [.. _results.Keys]).RunAsync(
                servers,
                cancellationToken
            );
            Record(result, mayRetry: attempt < MaxServerAttempts);
        }

        await PauseAsync(cancellationToken);
        await CopyBusyFilesAsync(cancellationToken);
        var paused = _results.Values.Where(result => result.IsPaused).Select(result => result.Name).ToList();
        var results = new List<CopyResult>();
        foreach (var result in _results.Values)
        {
            var recorded = VolumeConsistency.Record(result, _servers, _failures, paused);
            results.Add(await images.AddAsync(recorded, _servers, cancellationToken));
        }

        return results;
    }

    public static bool IsExpected(DrException exception) =>
        exception is HostException or SourceUnavailableException or ClusterException;

    private static DatabaseServer WithLogin(DatabaseServer server, IReadOnlyDictionary<string, IServerLogin> logins) =>
        logins.TryGetValue(server.Key, out var login)
            ? server with
            {
                Login = login,
                Member = login.MemberAmong([.. logins.Values]),
            }
            : server;

    // The others may be unrelated, and get one more attempt.
    private void GiveUpServers(bool all)
    {
        var reason = new SourceUnavailableException(
            "its backup was interrupted twice",
            "run the backup again when its pods are stable"
        );
        foreach (var server in _servers.Where(server => all || _interrupted.Contains(server.Data.Volume.Name)))
        {
            _failures.TryAdd(server.Key, reason);
        }
    }

    private void Record(AttemptResult attempt, bool mayRetry)
    {
        _servers = [.. _servers.Select(found => WithLogin(found, attempt.Logins))];
        Keep(attempt.Results);
        _interrupted.UnionWith(attempt.Interruption?.Server.Volumes ?? []);
        foreach (var name in attempt.Unusable)
        {
            _results.Remove(name);
        }

        foreach (var refusal in attempt.Refusals)
        {
            _failures[refusal.Server.Key] = refusal.Reason;
        }

        // A volume that could not be copied at all keeps that result, so its server cannot succeed either.
        if (
            attempt.Interruption is var (server, reason)
            && !(mayRetry && server.Volumes.All(attempt.Unusable.Contains))
        )
        {
            _failures[server.Key] = reason;
        }
    }

    private async Task PauseAsync(CancellationToken cancellationToken)
    {
        var byNode = _results.Values.Where(IsToPause).GroupBy(result => result.Fresh!.Node).ToList();
        foreach (var onNode in byNode)
        {
            Keep(await PausedCopy.RunAsync(nodes, [.. onNode], cancellationToken));
        }
    }

    // A hook, or the mechanism of a server, takes precedence.
    private bool IsToPause(CopyResult result) =>
        result is { Wanted: { Pause: not null, Hook: null }, Fresh: not null }
        && !_servers.Any(server => server.Volumes.Contains(result.Name) && !_failures.ContainsKey(server.Key));

    private async Task CopyBusyFilesAsync(CancellationToken cancellationToken)
    {
        foreach (var result in _results.Values.ToList())
        {
            _results[result.Name] = await BusyFileCopy.RunAsync(nodes, result, cancellationToken);
        }
    }

    private void Keep(IEnumerable<CopyResult> results)
    {
        foreach (var result in results)
        {
            _results[result.Name] = result;
        }
    }
}
