using Dr.Errors;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Editing;
using Dr.Sources.Volumes.Moments;

namespace Dr.Sources.Volumes.Capture;

/// <summary>One attempt of a <see cref="GroupCopy"/>: it starts the copies of the servers and reads the volumes. After the moment, it completes the snapshots.</summary>
/// <param name="copied">The volumes that have a result already. They are read again only for a server.</param>
internal sealed class GroupAttempt(NodeCopies nodes, IReadOnlyList<WantedVolume> volumes, IReadOnlyList<string> copied)
    : IAsyncDisposable
{
    private readonly List<IServerCopy> _copies = [];
    private readonly Dictionary<string, IServerLogin> _logins = [];
    private readonly Dictionary<string, CopyResult> _results = [];
    private readonly Dictionary<string, SnapshotEditor> _editors = [];
    private readonly Dictionary<IServerCopy, DateTimeOffset> _copiedAt = [];
    private Func<DatabaseServer, IServerCopy, IServerCopy>? _withLog;
    private bool _isDisposed;

    /// <summary>Null if its servers must be copied.</summary>
    public LoggedCopies? LoggedCopies { get; init; }

    /// <summary>Replicas first.</summary>
    public IReadOnlyList<IServerCopy> Copies => [.. _copies.OrderBy(copy => !copy.IsReplica)];

    /// <summary>The volumes whose snapshots lack what restic has left out for a server, until they are finished.</summary>
    public IReadOnlyList<string> Unfinished => [.. Served.Where(name => _results[name].Fresh is not null)];

    private HashSet<string> Served => [.. _copies.SelectMany(copy => copy.Server.Volumes)];

    public async Task<AttemptResult> ReadAsync(IEnumerable<DatabaseServer> servers, CancellationToken cancellationToken)
    {
        var refusals = await StartAsync(servers, cancellationToken);
        await ReadVolumesAsync(Served);
        var interruption = await RunStepsAsync(async copy =>
        {
            RequireRead(copy.Server);
            await copy.StopAsync(cancellationToken);
        });
        return new AttemptResult([.. _results.Values], _logins, refusals, interruption);
    }

    /// <returns>See <see cref="AttemptResult.Interruption"/>.</returns>
    public async Task<ServerFailure?> FinishAsync(MomentResult moment, CancellationToken cancellationToken)
    {
        foreach (var name in Served)
        {
            _editors[name] = await nodes.EditAsync(moment.Volumes[name], isLast: true);
            await _editors[name].ForgetChangeTimesAsync(moment.Volumes[name].Scan.Changed ?? [], cancellationToken);
        }

        return TakeMarks(moment.Marks)
            ?? await RunStepsAsync(
                copy => copy.AlignAsync(Copies, cancellationToken),
                copy => copy.FinishAsync(_editors, cancellationToken)
            );
    }

    /// <summary>Stores the finished snapshot of a volume.</summary>
    public async Task<CopyResult> SaveAsync(CopyResult result, CancellationToken cancellationToken) =>
        _editors.TryGetValue(result.Name, out var editor)
            ? result with
            {
                Fresh = await editor.SaveAsync(cancellationToken),
            }
            : result;

    /// <param name="failure">See <see cref="ServerOutcome.Failure"/>.</param>
    public ServerOutcome OutcomeOf(DatabaseServer server, DrException? failure) =>
        _copies.Find(copy => copy.Server.Key == server.Key) is { } copy
            ? new(server with { Member = copy.Complete(server.Member) }, _copiedAt[copy], failure)
            {
                Logged = copy as LoggedCopy,
            }
            : new(server, null, failure);

    public async ValueTask DisposeAsync()
    {
        if (!_isDisposed)
        {
            _isDisposed = true;
            await Task.WhenAll(_copies.Select(copy => copy.DisposeAsync().AsTask()));
        }
    }

    /// <returns>The servers whose copy could not start.</returns>
    private async Task<List<ServerFailure>> StartAsync(
        IEnumerable<DatabaseServer> servers,
        CancellationToken cancellationToken
    )
    {
        var refusals = new List<ServerFailure>();
        var found = new List<(DatabaseServer Server, IServerLogin Login)>();
        foreach (var server in servers)
        {
            await TryAsync(server, async () => found.Add((server, await server.LogInAsync(cancellationToken))));
        }

        var group = found.ConvertAll(pair => pair.Login);
        if (LoggedCopies is not null && refusals.Count == 0 && found.Count > 0)
        {
            var known = found.ConvertAll(pair =>
                pair.Server with
                {
                    Login = pair.Login,
                    Member = pair.Login.MemberAmong(group),
                }
            );
            _withLog = await LoggedCopies.PlanAsync(known, volumes, cancellationToken);
        }

        var ordered = found
            .Select(pair => (pair.Server, Login: pair.Login.Among(group)))
            .OrderByDescending(pair => pair.Login.Depth);
        foreach (var (server, login) in ordered)
        {
            _logins[server.Key] = login;
            await TryAsync(server, () => StartCopyAsync(server, login, cancellationToken));
        }

        return refusals;

        async Task TryAsync(DatabaseServer server, Func<Task> step)
        {
            try
            {
                await step();
            }
            catch (DrException exception) when (GroupCopy.IsExpected(exception))
            {
                refusals.Add(new ServerFailure(server, exception));
            }
        }
    }

    private async Task StartCopyAsync(DatabaseServer server, IServerLogin login, CancellationToken cancellationToken)
    {
        var node = await nodes.OnAsync(server.Process.NodeName);
        var startedAt = node.Node.Clock.GetUtcNow();
        var copy = _withLog is null
            ? await login.StartAsync(node.Node, cancellationToken)
            : _withLog(server, await login.StartMarkAsync(node.Node, cancellationToken));
        if (copy is not null)
        {
            _copies.Add(copy);
            _copiedAt[copy] = startedAt;
        }
    }

    private async Task ReadVolumesAsync(HashSet<string> served)
    {
        foreach (var wanted in volumes)
        {
            var name = wanted.Volume.Name;
            if (served.Contains(name) || !copied.Contains(name))
            {
                _results[name] = await nodes.CopyAsync(ForServers(wanted));
            }
        }
    }

    // A network file system shows a server's latest writes only on the server's node.
    private WantedVolume ForServers(WantedVolume wanted)
    {
        var name = wanted.Volume.Name;
        var excluded = _copies.SelectMany(copy => copy.Excluded).Where(entry => entry.Volume == name);
        var copies = _copies.ToList();
        var owned = copies.SelectMany(copy => copy.Owned).Where(entry => entry.Volume == name);
        return wanted with
        {
            Node = _copies.Find(copy => copy.Server.Volumes.Contains(name))?.Server.Process.NodeName ?? wanted.Node,
            Owned = [.. owned.Select(entry => entry.Prefix)],
            IsForeign = path => copies.Exists(copy => copy.IsForeign(name, path)),
            Excluded = [.. excluded.Select(entry => entry.Pattern)],
        };
    }

    private ServerFailure? TakeMarks(ServerMarks marks)
    {
        foreach (var copy in _copies.Where(marks.Times.ContainsKey))
        {
            _copiedAt[copy] = marks.Times[copy];
        }

        return _copies.Find(marks.Failures.ContainsKey) is { } failed
            ? new(failed.Server, marks.Failures[failed])
            : null;
    }

    /// <returns>The first failure, which ends the attempt for all servers; null if there is none.</returns>
    private async Task<ServerFailure?> RunStepsAsync(params Func<IServerCopy, Task>[] steps)
    {
        foreach (var step in steps)
        {
            foreach (var copy in Copies)
            {
                try
                {
                    await step(copy);
                }
                catch (DrException exception) when (GroupCopy.IsExpected(exception))
                {
                    return new ServerFailure(copy.Server, exception);
                }
            }
        }

        return null;
    }

    private void RequireRead(DatabaseServer server)
    {
        foreach (var name in server.Volumes)
        {
            if (_results[name].Fresh is not { IsIncomplete: false } fresh || fresh.Node != server.Process.NodeName)
            {
                throw new SourceUnavailableException(
                    $"its volume {name} was not read completely on its node",
                    "fix the other findings of this backup, then run it again"
                );
            }
        }
    }
}

/// <param name="Results">Of the volumes that the attempt has read.</param>
/// <param name="Logins">By <see cref="DatabaseServer.Key"/>, of the servers that Dr has logged in to.</param>
/// <param name="Refusals">The servers whose copy did not start. Their volumes were copied file by file.</param>
/// <param name="Interruption">The server whose copy failed after it had started; null if none did.</param>
internal sealed record AttemptResult(
    IReadOnlyList<CopyResult> Results,
    IReadOnlyDictionary<string, IServerLogin> Logins,
    IReadOnlyList<ServerFailure> Refusals,
    ServerFailure? Interruption
);

internal sealed record ServerFailure(DatabaseServer Server, DrException Reason);
