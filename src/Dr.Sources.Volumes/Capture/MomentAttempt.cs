using System.Diagnostics;
using Dr.Errors;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Moments;

namespace Dr.Sources.Volumes.Capture;

/// <summary>
/// One attempt of a <see cref="NamespaceMoment"/>. If a volume prevents the moment, its pods are paused, or its busy databases are copied
/// first. If neither helps, the others continue without it.
/// </summary>
internal sealed class MomentAttempt(
    NodeCopies nodes,
    MomentSearch search,
    IReadOnlyList<IServerCopy> servers,
    CancellationToken cancellationToken
)
{
    private const int NamedFiles = 3;

    // Before a remedy, and before a volume without one is given up.
    private static readonly TimeSpan s_short = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_long = TimeSpan.FromSeconds(20);

    // In addition, if the volumes converge on each node.
    private static readonly TimeSpan s_extension = TimeSpan.FromSeconds(40);

    // After this time, no further long search begins.
    private static readonly TimeSpan s_total = TimeSpan.FromMinutes(3);

    private readonly Dictionary<MomentVolume, CopyResult> _results = [];
    private readonly List<MomentVolume> _sharing = [];
    private readonly PausedSearch _pause = new(nodes, search, cancellationToken);
    private readonly long _started = Stopwatch.GetTimestamp();

    public IEnumerable<CopyResult> Results => _results.Values;

    /// <summary>The volumes whose changes could not be set aside or stored.</summary>
    public IReadOnlyList<string> Failed =>
        [.. _results.Keys.Where(volume => volume.Failure is not null).Select(volume => volume.Name)];

    /// <param name="passes">Each has a baseline.</param>
    public async Task<DateTimeOffset> RunAsync(IEnumerable<CopyResult> passes)
    {
        foreach (var pass in passes)
        {
            var node = (await nodes.OnAsync(pass.Fresh!.Node)).Node;
            _results[new MomentVolume(pass.Name, node, wasQuiet: !pass.Scan.HasChangedApartFrom(pass.Covered))] = pass;
        }

        var byNode = _results.Keys.GroupBy(search.NodeOf).ToList();
        await Task.WhenAll(byNode.Select(TrackAsync));
        _sharing.AddRange(_results.Keys);
        var moment = await FindAsync();
        foreach (var volume in _results.Keys.ToList())
        {
            _results[volume] = await CompleteAsync(volume);
        }

        // An open volume blocks its unmount, and the store may be slow.
        await Task.WhenAll(byNode.Select(same => same.Key.EndAsync([.. same])));
        foreach (var volume in _results.Keys.ToList())
        {
            _results[volume] = await StoreAsync(volume);
        }

        return moment;
    }

    private static SourceUnavailableException ChangedWhileFrozen(MomentVolume volume) =>
        new(
            $"its files changed while its pods were frozen{BusiestOf(volume)}",
            "find the process outside these pods that writes to the volume, or use a hook"
        );

    private static string BusiestOf(MomentVolume volume) =>
        volume.Busiest is [_, ..] paths
            ? $"\nmost often {string.Join(", ", paths.Take(NamedFiles).Select(path => $"/{path}".ReplaceLineEndings(" ")))}"
            : "";

    private async Task TrackAsync(IGrouping<NodeTracker, MomentVolume> volumes)
    {
        foreach (var volume in volumes)
        {
            var pass = _results[volume];
            await volumes.Key.TrackAsync(volume, pass.SameVolume!, pass.Wanted.LeftOut.Skipped, pass.Baseline!);
            await volumes.Key.IgnoreAsync(volume, pass.Covered);
        }
    }

    // Each turn uses up a remedy or removes a volume, and a search without volumes succeeds.
    private async Task<DateTimeOffset> FindAsync()
    {
        while (true)
        {
            var pauseFailures = _pause.Failures.Count;
            // No pod is frozen while another volume would prevent the moment anyway.
            var searched = _sharing.FindAll(volume =>
                !_pause.Volumes.Contains(volume) && !_pause.IsFrozen(volume.Name)
            );
            var moment = await FindUnpausedAsync(searched);
            if (moment is not null && _pause.Volumes.Count > 0)
            {
                searched = _sharing;
                moment = await _pause.FindAsync(searched, servers);
            }

            if (moment is not null)
            {
                return moment.Value;
            }

            var failed = _sharing.FindAll(volume => volume.Failure is not null);
            failed.ForEach(GiveUp);
            if (failed.Count == 0 && _pause.Failures.Count == pauseFailures)
            {
                await RemedyAsync(Busiest(searched));
            }
        }
    }

    private async Task<DateTimeOffset?> FindUnpausedAsync(List<MomentVolume> volumes)
    {
        var moment = await search.FindAsync(volumes, servers, s_short);
        if (
            moment is not null
            || Busiest(volumes).CannotConverge
            || HasAlternative(Busiest(volumes))
            || Stopwatch.GetElapsedTime(_started) > s_total
        )
        {
            return moment;
        }

        moment = await search.FindAsync(volumes, servers, s_long);
        if (moment is not null || !search.WasClose)
        {
            return moment;
        }

        return await search.FindAsync(volumes, servers, s_extension)
            ?? await search.FindAfterAsync(volumes, servers, s_long);
    }

    // A volume that takes long to compare also makes the others change in each round.
    private MomentVolume Busiest(List<MomentVolume> volumes)
    {
        var most = volumes.Max(volume => volume.SpoiledRounds);
        return volumes
            .Where(volume => volume.CannotConverge || volume.SpoiledRounds >= most * 0.75)
            .OrderByDescending(volume => volume.CannotConverge)
            .ThenByDescending(HasAlternative)
            .ThenByDescending(volume => volume.Elapsed)
            .First();
    }

    private bool HasAlternative(MomentVolume volume) =>
        MayPause(volume) || BusyDatabasesOf(volume).Count > 0 || _results[volume].IsAcknowledged;

    private bool MayPause(MomentVolume volume) => _results[volume].Wanted.Pause is not null && !_pause.HasTried(volume);

    private List<FoundDatabase> BusyDatabasesOf(MomentVolume volume)
    {
        var result = _results[volume];
        var busy = result.Scan with { Changed = volume.Busiest };
        return
        [
            .. busy.Databases.Where(found => result.AllowsFileCopy(found) && busy.HasChanged(found.Engine, found.Path)),
        ];
    }

    private async Task RemedyAsync(MomentVolume volume)
    {
        if (MayPause(volume))
        {
            foreach (
                var busy in _sharing.FindAll(other => MayPause(other) && (other == volume || other.SpoiledRounds > 0))
            )
            {
                await _pause.AddAsync(busy, _results[busy].Wanted.Pause!);
            }
        }
        else if (BusyDatabasesOf(volume) is [_, ..] databases)
        {
            _results[volume] = await BusyFileCopy.RunAsync(nodes, _results[volume], databases, cancellationToken);
            await search.NodeOf(volume).IgnoreAsync(volume, _results[volume].Covered);
        }
        else
        {
            GiveUp(volume);
        }
    }

    private void GiveUp(MomentVolume volume)
    {
        _sharing.Remove(volume);
        _pause.GiveUp(volume, volume.Failure ?? ChangedWhileFrozen(volume));
        var result = _results[volume];
        var failure = _pause.Failures.GetValueOrDefault(volume);
        _results[volume] = result with
        {
            PauseFailure = failure,
            MomentFailure =
                failure
                ?? new SourceUnavailableException(
                    $"they never stopped changing{BusiestOf(volume)}",
                    VolumeConsistency.PauseHint(result.Wanted)
                ),
        };
    }

    // A volume that was given up may have a moment of its own. If not, its last round is still closer to one than its first pass.
    private async Task<CopyResult> CompleteAsync(MomentVolume volume)
    {
        var result = _results[volume];
        if (_sharing.Contains(volume))
        {
            return result with { IsConverged = true, IsPaused = _pause.Volumes.Contains(volume) };
        }

        var isConverged = !volume.CannotConverge && await search.FindAsync([volume], [], TimeSpan.Zero) is not null;
        return result with
        {
            IsConverged = isConverged,
            MomentFailure = isConverged && _results.Count + servers.Count == 1 ? null : result.MomentFailure,
        };
    }

    private async Task<CopyResult> StoreAsync(MomentVolume volume)
    {
        var result = _results[volume];
        var isPassConsistent = result.FileCopies.Count == 0 && !result.Scan.HasChangedApartFrom(result.Covered);
        if (volume.Failure is null && isPassConsistent && !(volume.WasChanged && result.IsConverged))
        {
            return result;
        }

        var patch = new SnapshotPatch(await nodes.EditAsync(result), result.Scan, result.Covered);
        await search.NodeOf(volume).ApplyAsync(volume, patch);
        return volume.Failure is null
            ? result with
            {
                Scan = patch.Scan,
                Fresh = await patch.Editor.SaveAsync(cancellationToken),
            }
            : result with
            {
                IsConverged = false,
                IsPaused = false,
                MomentFailure = volume.Failure,
            };
    }
}
