using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Copies volumes that belong together, each database by its own mechanism. Where that fails, a plain copy is kept.</summary>
/// <param name="hasServers">Whether a server was found when the backup began. Its process is looked up again.</param>
internal sealed class GroupCopy(
    NodeCopies nodes,
    ServerFinder finder,
    ImageCopies images,
    IReadOnlyList<WantedVolume> volumes,
    bool hasServers
) : IAsyncDisposable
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
    private GroupAttempt? _attempt;
    private int _interruptions;
    private bool _usesLogs = true;

    public IReadOnlyList<WantedVolume> Volumes => volumes;

    public bool HasServers => hasServers;

    public IEnumerable<CopyResult> FirstPasses => _results.Values;

    /// <summary>They hold their logs from <see cref="ReadAsync"/> until <see cref="FinishAsync"/>.</summary>
    public IReadOnlyList<IServerCopy> Copies => _attempt?.Copies ?? [];

    /// <summary>Copies its servers, and reads its volumes. A further call copies only the servers and their volumes again.</summary>
    public async Task ReadAsync(CancellationToken cancellationToken)
    {
        await DiscardAttemptAsync();
        while (_results.Count < volumes.Count)
        {
            _servers = hasServers ? await finder.FindAsync(volumes, cancellationToken) : [];
            if (_interruptions >= MaxServerAttempts)
            {
                GiveUpServers(all: _interruptions > MaxServerAttempts);
            }

            _attempt = new GroupAttempt(nodes, volumes, [.. _results.Keys])
            {
                LoggedCopies = _usesLogs ? nodes.LoggedCopies : null,
            };
            var result = await _attempt.ReadAsync(
                _servers.Where(server => !_failures.ContainsKey(server.Key)),
                cancellationToken
            );
            Record(result);
            if (result.Interruption is { } interruption)
            {
                await InterruptAsync(interruption);
            }
        }
    }

    /// <summary>Stores the logs of its servers up to the moment, and releases them.</summary>
    /// <returns>False if it must be read again.</returns>
    public async Task<bool> FinishAsync(MomentResult moment, CancellationToken cancellationToken)
    {
        if (_attempt is not null && await _attempt.FinishAsync(moment, cancellationToken) is { } interruption)
        {
            await InterruptAsync(interruption);
            return false;
        }

        await DisposeAsync();
        return true;
    }

    /// <summary>Stores the finished snapshots, and the programs of their databases.</summary>
    public async Task<List<CopyResult>> SaveAsync(MomentResult moment, CancellationToken cancellationToken)
    {
        var outcomes = _servers
            .Select(server => (Server: server, Failure: _failures.GetValueOrDefault(server.Key)))
            .Select(each => _attempt?.OutcomeOf(each.Server, each.Failure) ?? new(each.Server, null, each.Failure))
            .ToList();
        var sharing = _results.Keys.Where(name => moment.Volumes[name].Fresh?.Moment is not null).ToList();
        var results = new List<CopyResult>();
        foreach (var volume in _results.Keys.Select(name => moment.Volumes[name]))
        {
            var saved = _attempt is null ? volume : await _attempt.SaveAsync(volume, cancellationToken);
            results.Add(
                await images.AddAsync(VolumeConsistency.Record(saved, outcomes, sharing), _servers, cancellationToken)
            );
        }

        return results;
    }

    public ValueTask DisposeAsync() => _attempt?.DisposeAsync() ?? ValueTask.CompletedTask;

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

    private void Record(AttemptResult attempt)
    {
        _servers = [.. _servers.Select(found => WithLogin(found, attempt.Logins))];
        foreach (var result in attempt.Results)
        {
            _results[result.Name] = result;
        }

        foreach (var refusal in attempt.Refusals)
        {
            _failures[refusal.Server.Key] = refusal.Reason;
        }
    }

    private async Task InterruptAsync(ServerFailure interruption)
    {
        // The servers still get all their attempts.
        if (_attempt!.Copies.Any(copy => copy is LoggedCopy))
        {
            _usesLogs = false;
            await DiscardAttemptAsync();
            return;
        }

        var (server, reason) = interruption;
        _interrupted.UnionWith(server.Volumes);
        // A volume that could not be copied at all keeps that result, so its server cannot succeed either.
        if (++_interruptions >= MaxServerAttempts || !server.Volumes.All(_attempt.Unfinished.Contains))
        {
            _failures[server.Key] = reason;
        }

        await DiscardAttemptAsync();
    }

    private async Task DiscardAttemptAsync()
    {
        foreach (var name in _attempt?.Unfinished ?? [])
        {
            _results.Remove(name);
        }

        await DisposeAsync();
        _attempt = null;
    }
}
