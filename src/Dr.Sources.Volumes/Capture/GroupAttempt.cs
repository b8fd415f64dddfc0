using Dr.Errors;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Editing;

namespace Dr.Sources.Volumes.Capture;

/// <summary>One attempt of a <see cref="GroupCopy"/>: it starts the copies of the servers, reads the volumes, and completes the snapshots.</summary>
/// <param name="copied">The volumes that have a result already. They are read again only for a server.</param>
internal sealed class GroupAttempt(NodeCopies nodes, IReadOnlyList<WantedVolume> volumes, IReadOnlyList<string> copied)
{
    private readonly List<IServerCopy> _copies = [];
    private readonly Dictionary<string, IServerLogin> _logins = [];
    private readonly Dictionary<string, CopyResult> _results = [];
    private readonly Dictionary<string, SnapshotEditor> _editors = [];

    public async Task<AttemptResult> RunAsync(IEnumerable<DatabaseServer> servers, CancellationToken cancellationToken)
    {
        try
        {
            var refusals = await StartAsync(servers, cancellationToken);
            var served = _copies.SelectMany(copy => copy.Server.Volumes).ToHashSet();
            await ReadVolumesAsync(served);
            if (await FinishAsync(cancellationToken) is { } interruption)
            {
                return new AttemptResult([.. _results.Values], _logins, refusals)
                {
                    Interruption = interruption,
                    Unusable = [.. served.Where(name => _results[name].Fresh is not null)],
                };
            }

            await SaveAsync(cancellationToken);
            return new AttemptResult([.. _results.Values], _logins, refusals);
        }
        finally
        {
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
        if (await login.StartAsync(node.Node, cancellationToken) is { } copy)
        {
            _copies.Add(copy);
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
        return wanted with
        {
            Node = _copies.Find(copy => copy.Server.Volumes.Contains(name))?.Server.Process.NodeName ?? wanted.Node,
            Excluded = [.. excluded.Select(entry => entry.Pattern)],
        };
    }

    /// <returns>The first failure, which ends the attempt for all servers; null if all snapshots are complete.</returns>
    private async Task<ServerFailure?> FinishAsync(CancellationToken cancellationToken)
    {
        var copies = _copies.OrderBy(copy => !copy.IsReplica).ToList();
        Func<IServerCopy, Task>[] steps =
        [
            copy => OpenEditorsAsync(copy.Server),
            copy => copy.StopAsync(cancellationToken),
            copy => copy.AlignAsync(copies, cancellationToken),
            copy => copy.FinishAsync(_editors, cancellationToken),
        ];
        foreach (var step in steps)
        {
            foreach (var copy in copies)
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

    private async Task OpenEditorsAsync(DatabaseServer server)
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

            _editors[name] = await nodes.EditAsync(fresh);
        }
    }

    private async Task SaveAsync(CancellationToken cancellationToken)
    {
        foreach (var (name, editor) in _editors)
        {
            _results[name] = _results[name] with { Fresh = await editor.SaveAsync(cancellationToken) };
        }
    }
}

/// <param name="Results">Of the volumes that the attempt has read.</param>
/// <param name="Logins">By <see cref="DatabaseServer.Key"/>, of the servers that Dr has logged in to.</param>
/// <param name="Refusals">The servers whose copy did not start. Their volumes were copied file by file.</param>
internal sealed record AttemptResult(
    IReadOnlyList<CopyResult> Results,
    IReadOnlyDictionary<string, IServerLogin> Logins,
    IReadOnlyList<ServerFailure> Refusals
)
{
    /// <summary>The server whose copy failed after it had started; null if none did.</summary>
    public ServerFailure? Interruption { get; init; }

    /// <summary>After an interruption: the volumes whose snapshots lack the files that restic has left out for a server.</summary>
    public IReadOnlyList<string> Unusable { get; init; } = [];
}

internal sealed record ServerFailure(DatabaseServer Server, DrException Reason);
