using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Editing;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Copies volumes that belong together, each database by its own mechanism. Where that fails, a plain copy is kept.</summary>
internal sealed class GroupCopy(NodeCopies nodes, ServerFinder finder, IReadOnlyList<WantedVolume> volumes)
{
    // A copy that a restart, a promotion or a new tablespace has spoiled is tried once more.
    private const int MaxRounds = 2;

    private readonly Dictionary<string, CopyResult> _results = [];
    private readonly Dictionary<string, DrException> _failures = [];
    private List<DatabaseServer> _servers = [];

    /// <param name="hasServers">Whether a server was found when the backup began. Its process is looked up again.</param>
    public async Task<List<CopyResult>> RunAsync(bool hasServers, CancellationToken cancellationToken)
    {
        for (var round = 1; _results.Count < volumes.Count; round++)
        {
            _servers = hasServers ? await finder.FindAsync(volumes, cancellationToken) : [];
            await CopyAsync(round, cancellationToken);
        }

        foreach (var onNode in _results.Values.Where(IsToPause).GroupBy(result => result.Fresh!.Node).ToList())
        {
            await PauseAsync([.. onNode], cancellationToken);
        }

        foreach (var result in _results.Values.Where(result => result.BusySqlite.Count > 0).ToList())
        {
            _results[result.Name] = await CopySqliteAsync(result, cancellationToken);
        }

        var paused = _results.Values.Where(result => result.IsPaused).Select(result => result.Name).ToList();
        return [.. _results.Values.Select(result => VolumeConsistency.Record(result, _servers, _failures, paused))];
    }

    public static bool IsExpected(DrException exception) =>
        exception is HostException or SourceUnavailableException or ClusterException;

    /// <summary>If the copy of a server fails, its volumes are left without a result, because restic has skipped some of their files.</summary>
    private async Task CopyAsync(int round, CancellationToken cancellationToken)
    {
        var copies = new List<IServerCopy>();
        try
        {
            foreach (var server in _servers.Where(server => !_failures.ContainsKey(server.Key)))
            {
                await TryAsync(
                    server,
                    async () => copies.Add(await StartAsync(server, round <= MaxRounds, cancellationToken))
                );
            }

            var (used, failures) = (copies.SelectMany(copy => copy.Server.Volumes).ToHashSet(), _failures.Count);
            foreach (
                var wanted in volumes.Where(item =>
                    used.Contains(item.Volume.Name) || !_results.ContainsKey(item.Volume.Name)
                )
            )
            {
                _results[wanted.Volume.Name] = await nodes.CopyAsync(Prepare(wanted, copies));
            }

            await FinishAsync(copies, cancellationToken);
            foreach (var name in used.Where(name => _failures.Count > failures && _results[name].Fresh is not null))
            {
                _results.Remove(name);
            }

            foreach (
                var copy in copies.Where(copy => round < MaxRounds && !copy.Server.Volumes.Any(_results.ContainsKey))
            )
            {
                _failures.Remove(copy.Server.Key);
            }
        }
        finally
        {
            await Task.WhenAll(copies.Select(copy => copy.DisposeAsync().AsTask()));
        }
    }

    private async Task<IServerCopy> StartAsync(
        DatabaseServer server,
        bool mayStart,
        CancellationToken cancellationToken
    )
    {
        if (!mayStart)
        {
            throw new SourceUnavailableException(
                "its backup was interrupted twice",
                "run the backup again when its pods are stable"
            );
        }

        var login = await server.LogInAsync(cancellationToken);
        _servers = _servers.ConvertAll(other => other == server ? server with { Version = login.Version } : other);
        return await login.StartAsync((await nodes.OnAsync(server.Process.Host.Name)).Node, cancellationToken);
    }

    // A network file system shows a server's latest writes only on the server's node.
    private static WantedVolume Prepare(WantedVolume wanted, List<IServerCopy> copies) =>
        wanted with
        {
            Node =
                copies.Find(copy => copy.Server.Volumes.Contains(wanted.Volume.Name))?.Server.Process.Host.Name
                ?? wanted.Node,
            Excluded =
            [
                .. from copy in copies
                from excluded in copy.Excluded
                where excluded.Volume == wanted.Volume.Name
                select excluded.Pattern,
            ],
        };

    private async Task FinishAsync(List<IServerCopy> copies, CancellationToken cancellationToken)
    {
        if (copies.Count == 0)
        {
            return;
        }

        var (failures, editors) = (_failures.Count, new Dictionary<string, SnapshotEditor>());
        var postgres = copies.OfType<PostgreSqlCopy>().OrderBy(copy => !copy.IsReplica).ToList();
        await EachAsync(copies, copy => OpenAsync(copy.Server, editors));
        await EachAsync(postgres, copy => copy.StopAsync(cancellationToken));
        await EachAsync(postgres, copy => copy.AlignAsync(postgres, cancellationToken));
        await EachAsync(copies, copy => copy.FinishAsync(editors, cancellationToken));
        foreach (var (name, editor) in editors.Where(_ => _failures.Count == failures))
        {
            _results[name] = _results[name] with { Fresh = await editor.SaveAsync(cancellationToken) };
        }

        // After one failure, the whole group is copied again.
        async Task EachAsync<T>(List<T> some, Func<T, Task> step)
            where T : IServerCopy
        {
            foreach (var copy in some.TakeWhile(_ => _failures.Count == failures))
            {
                await TryAsync(copy.Server, () => step(copy));
            }
        }
    }

    private async Task OpenAsync(DatabaseServer server, Dictionary<string, SnapshotEditor> editors)
    {
        foreach (var name in server.Volumes)
        {
            editors[name] =
                _results[name].Fresh is { IsIncomplete: false } fresh && fresh.Node == server.Process.Host.Name
                    ? await nodes.EditAsync(fresh)
                    : throw new SourceUnavailableException(
                        $"its volume {name} was not read completely on its node",
                        "fix the other findings of this backup, then run it again"
                    );
        }
    }

    private async Task TryAsync(DatabaseServer server, Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (DrException exception) when (IsExpected(exception))
        {
            _failures[server.Key] = exception;
        }
    }

    // A hook, or the mechanism of a server, takes precedence.
    private bool IsToPause(CopyResult result) =>
        result is { Wanted: { Pause: not null, Hook: null }, Fresh: not null }
        && !_servers.Exists(server => server.Volumes.Contains(result.Name) && !_failures.ContainsKey(server.Key));

    private async Task PauseAsync(List<CopyResult> first, CancellationToken cancellationToken)
    {
        if (first is [{ Scan.IsUnchanged: true }])
        {
            return;
        }

        try
        {
            (await CopyFrozenAsync(first, cancellationToken)).ForEach(result => _results[result.Name] = result);
        }
        catch (DrException exception) when (IsExpected(exception))
        {
            first.ForEach(result => _results[result.Name] = result with { PauseFailure = exception });
        }
    }

    private async Task<List<CopyResult>> CopyFrozenAsync(List<CopyResult> first, CancellationToken cancellationToken)
    {
        var copy = await nodes.OnAsync(first[0].Fresh!.Node);
        var pods = await nodes.ReadPodsAsync(first.Select(result => result.Name));
        if (pods.Find(pod => pod.IsRunning && pod.Node != copy.Host.Name) is { } other)
        {
            throw new SourceUnavailableException(
                $"the pod {other.Name} uses it on another node, and Dr pauses the pods of one node only",
                "use a hook for this volume"
            );
        }

        var last = new List<CopyResult>();
        var limit = first.Min(result => result.Wanted.Pause!.Timeout);
        await using var freeze = await PodFreeze.StartAsync(copy.Node, pods, limit, cancellationToken);
        foreach (var result in first)
        {
            last.Add(await copy.RepeatAsync(result, cancellationToken) with { IsPaused = true });
        }

        await freeze.ThawAsync(cancellationToken);
        return last.Find(result => result.Fresh is null || !result.Scan.IsUnchanged) is { } failed
            ? throw failed.Problem
                ?? new SourceUnavailableException(
                    "its files changed while its pods were frozen",
                    "find the process outside these pods that writes to the volume, or use a hook"
                )
            : last;
    }

    private async Task<CopyResult> CopySqliteAsync(CopyResult result, CancellationToken cancellationToken)
    {
        try
        {
            var (node, editor) = (await nodes.OnAsync(result.Fresh!.Node), await nodes.EditAsync(result.Fresh));
            var directory = result.Mount?.Point ?? result.Fresh.SnapshotPath;
            var (failures, absent) = await SqliteCopy.RunAsync(
                node.Node,
                directory,
                result.BusySqlite,
                editor,
                cancellationToken
            );
            return result with
            {
                Fresh = await editor.SaveAsync(cancellationToken),
                Scan = result.Scan with
                {
                    Databases = [.. result.Scan.Databases.Where(found => !absent.Contains(found.Path))],
                },
                SqliteFailures = failures,
            };
        }
        catch (DrException exception) when (IsExpected(exception))
        {
            return result with { SqliteFailures = result.BusySqlite.ToDictionary(found => found.Path, _ => exception) };
        }
    }
}
