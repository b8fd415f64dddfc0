using System.Collections.Concurrent;
using System.Diagnostics;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Moments;

/// <summary>
/// Runs rounds on several nodes until no volume has changed between two of them. The nodes then have the state of each instant in
/// between, so their clocks do not matter.
/// </summary>
internal sealed class MomentSearch(TimeProvider clock, CancellationToken cancellationToken) : IAsyncDisposable
{
    // The first rounds have the most to copy, and may take longer than a whole search.
    private const int MinAttempts = 3;

    // For this long, a search also waits for the files that only grow.
    private static readonly TimeSpan s_exact = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, NodeTracker> _nodes = new();
    private readonly ConcurrentDictionary<IServerCopy, DateTimeOffset> _marks = new();
    private readonly ConcurrentDictionary<IServerCopy, DrException> _failures = new();
    private bool _isFrozen;

    public ServerMarks Marks => new(_marks, _failures);

    /// <summary>Whether each node has converged in a round of the last search, so that only the time between the rounds was too long.</summary>
    public bool WasClose { get; private set; }

    public NodeTracker NodeOf(MomentVolume volume) =>
        _nodes.GetOrAdd(volume.Node.Host.Name, _ => new(volume.Node, cancellationToken));

    /// <returns>Null if the time is over, or a volume has failed or cannot converge.</returns>
    public Task<DateTimeOffset?> FindAsync(
        List<MomentVolume> volumes,
        IReadOnlyList<IServerCopy> servers,
        TimeSpan limit
    ) =>
        RepeatAsync(
            volumes,
            limit,
            async isLate =>
                await TryAsync(volumes, servers, isLate) is { } moment && await ConfirmAsync(volumes) ? moment : null
        );

    /// <summary>The servers are marked just before each round, so that the files need not rest while they answer.</summary>
    /// <inheritdoc cref="FindAsync"/>
    public Task<DateTimeOffset?> FindAfterAsync(
        List<MomentVolume> volumes,
        IReadOnlyList<IServerCopy> servers,
        TimeSpan limit
    ) =>
        RepeatAsync(
            volumes,
            limit,
            async _ =>
            {
                await MarkAsync(servers);
                return await TryAsync(volumes, [], allowsGrowth: true) is { } moment && await ConfirmAsync(volumes)
                    ? moment
                    : null;
            }
        );

    /// <summary>For frozen pods, which must not wait for <see cref="ConfirmAsync"/>.</summary>
    /// <inheritdoc cref="FindAsync"/>
    public async Task<DateTimeOffset?> FindUnconfirmedAsync(
        List<MomentVolume> volumes,
        IReadOnlyList<IServerCopy> servers,
        TimeSpan limit
    )
    {
        _isFrozen = true;
        try
        {
            return await RepeatAsync(volumes, limit, _ => TryAsync(volumes, servers, allowsGrowth: true));
        }
        finally
        {
            _isFrozen = false;
        }
    }

    /// <summary>Sets aside what has changed so far, so that the next round is short.</summary>
    public Task CatchUpAsync(List<MomentVolume> volumes) => RunAsync(RoundKind.Check, volumes);

    public async Task<bool> ConfirmAsync(List<MomentVolume> volumes) =>
        await RunAsync(RoundKind.Confirm, volumes) is not null;

    /// <returns>The time just before.</returns>
    public async Task<DateTimeOffset> MarkAsync(IEnumerable<IServerCopy> servers)
    {
        var now = clock.GetUtcNow();
        await Task.WhenAll(servers.Select(server => MarkAsync(server, now)));
        return now;
    }

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_nodes.Values.Select(node => node.DisposeAsync().AsTask()));

    /// <param name="attemptAsync">Learns whether files may grow during it.</param>
    private async Task<DateTimeOffset?> RepeatAsync(
        List<MomentVolume> volumes,
        TimeSpan limit,
        Func<bool, Task<DateTimeOffset?>> attemptAsync
    )
    {
        volumes.ForEach(volume => volume.BeginSearch());
        WasClose = false;
        var started = Stopwatch.GetTimestamp();
        for (var attempt = 1; attempt <= MinAttempts || Stopwatch.GetElapsedTime(started) < limit; attempt++)
        {
            if (volumes.Exists(volume => volume.Failure is not null))
            {
                break;
            }

            if (await attemptAsync(attempt > 1 && Stopwatch.GetElapsedTime(started) > s_exact) is { } moment)
            {
                return moment;
            }

            if (!_isFrozen && volumes.Exists(volume => volume.CannotConverge))
            {
                break;
            }
        }

        return null;
    }

    /// <param name="allowsGrowth">Files that only grow may have lengths from up to one round after the moment.</param>
    private async Task<DateTimeOffset?> TryAsync(
        List<MomentVolume> volumes,
        IReadOnlyList<IServerCopy> servers,
        bool allowsGrowth
    )
    {
        var startedAt = clock.GetUtcNow();
        if (await RunAsync(RoundKind.Converge, volumes) is not { } converged)
        {
            return null;
        }

        WasClose = true;
        var moment = await MarkAsync(servers);
        if (!servers.Any(_marks.ContainsKey) && converged is [var only])
        {
            // One node has found its instant by itself.
            return startedAt + only.Instant;
        }

        if (await RunAsync(RoundKind.Check, volumes) is not { } rounds)
        {
            return null;
        }

        return !Any(rounds, round => round.HasGrown) || (allowsGrowth && await ExtendAsync(volumes)) ? moment : null;
    }

    // The logs then have all that the servers had at their marks.
    private async Task<bool> ExtendAsync(List<MomentVolume> volumes) =>
        await RunAsync(RoundKind.Converge, volumes) is { } rounds
        && !Any(rounds, round => round.WasChanged)
        && await RunAsync(RoundKind.Check, volumes) is not null;

    /// <returns>The reply of each node; null if a volume has changed or failed.</returns>
    private async Task<RoundEnded[]?> RunAsync(RoundKind kind, List<MomentVolume> volumes)
    {
        var byNode = volumes.Where(volume => kind == RoundKind.Confirm || !volume.IsQuiet).GroupBy(NodeOf);
        var rounds = await Task.WhenAll(byNode.Select(same => same.Key.RunAsync(kind, [.. same], _isFrozen)));
        return volumes.Exists(volume => volume.Failure is not null) || Any(rounds, round => round.Changed.Count > 0)
            ? null
            : rounds;
    }

    private static bool Any(RoundEnded[] rounds, Func<VolumeRound, bool> condition) =>
        rounds.Any(ofNode => ofNode.Volumes.Any(condition));

    private async Task MarkAsync(IServerCopy server, DateTimeOffset now)
    {
        try
        {
            if (!_failures.ContainsKey(server) && await server.MarkAsync(cancellationToken))
            {
                _marks[server] = now;
            }
        }
        catch (DrException exception) when (exception is HostException or SourceUnavailableException)
        {
            _failures[server] = exception;
        }
    }
}

/// <param name="Times">To which each server has last moved its copy.</param>
/// <param name="Failures">Of the servers whose session has ended meanwhile.</param>
internal sealed record ServerMarks(
    IReadOnlyDictionary<IServerCopy, DateTimeOffset> Times,
    IReadOnlyDictionary<IServerCopy, DrException> Failures
);
