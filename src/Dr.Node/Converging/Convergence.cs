using System.Diagnostics;
using System.Runtime.InteropServices;
using Dr.Node.Files;
using Dr.Node.Linux;
using Dr.Node.Protocol;
using Dr.Node.Scratch;

namespace Dr.Node.Converging;

/// <summary>Sets aside the changes of some volumes in rounds, until it has a state that all of them had at one instant.</summary>
internal sealed class Convergence(SpaceReservation space, CancellationToken cancellationToken) : IDisposable
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const int EntriesPerReply = 5_000;
    private const int MaxMeasurements = 200;

    private static readonly TimeSpan s_round = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<string, TrackedVolume> _volumes = [];
    private readonly Dictionary<string, Queue<TrackedDirectory>> _unread = [];
    private readonly Dictionary<TrackedVolume, VolumeRound> _round = [];
    private readonly DirectoryWatcher _watcher = new();
    private readonly MappedFiles _mapped = new();
    private readonly AsideLimits _limits = new(space, cancellationToken);

    public void Track(TrackVolume request)
    {
        Directory.CreateDirectory(_limits.Directory, Private);
        if (!request.IsQuiet)
        {
            _mapped.AddCurrent();
        }

        _volumes.Add(request.Name, new TrackedVolume(request));
    }

    public void Add(AddBaseline request) =>
        _volumes[request.Volume].Baseline.Add(MemoryMarshal.Cast<byte, ulong>(request.Bytes));

    public void Ignore(IgnorePaths request) => _volumes[request.Volume].Ignore(request.Prefixes);

    public RoundEnded Run(RunRound request)
    {
        var volumes = request.Volumes.Select(name => _volumes[name]).ToList();
        var busy = volumes.FindAll(volume => !volume.IsQuiet);
        _round.Clear();
        volumes.ForEach(volume => _round[volume] = new(volume.Name, [], false, false, TimeSpan.Zero, volume.Failure));
        volumes.ForEach(volume => volume.IsFrozen = request.IsFrozen);
        var instant = TimeSpan.Zero;
        switch (request.Kind)
        {
            case RoundKind.Converge:
                instant = Converge(busy);
                break;
            case RoundKind.Check:
                ForEach(busy, Compare);
                break;
            case RoundKind.Confirm:
                _mapped.AddCurrent();
                ForEach([.. busy.Union(volumes)], Confirm);
                break;
        }

        return new RoundEnded(
            [.. _round.Select(pair => pair.Value with { CannotConverge = pair.Key.CannotConverge })],
            instant
        );
    }

    public ChangesRead Read(ReadChanges request)
    {
        var volume = _volumes[request.Volume];
        var tree = volume.Root.Tree();
        if (!_unread.TryGetValue(request.Volume, out var unread))
        {
            unread = _unread[request.Volume] = new(tree.Where(directory => directory.Files is not null));
        }

        var directories = new List<ChangedDirectory>();
        var entries = 0;
        while (entries < EntriesPerReply && unread.TryDequeue(out var directory))
        {
            directories.Add(directory.ToMessage());
            entries += 1 + directory.Files!.Count + directory.Subdirectories.Count;
        }

        return new ChangesRead(
            directories,
            tree.Sum(directory => (long)directory.RegularFiles),
            directories.Count == 0 ? volume.Links.OfChangedFiles(volume.Root) : []
        );
    }

    /// <inheritdoc cref="EndTracking"/>
    public void Dispose()
    {
        _watcher.Dispose();
        foreach (var volume in _volumes.Values)
        {
            volume.GrowingFiles().ForEach(entry => entry.File!.Content!.EndGrowth());
            volume.Volume.Dispose();
        }
    }

    /// <returns>The status that all of them had at one instant; null if they grow too fast.</returns>
    private static Dictionary<EntryName, FileStatus>? Measure(List<EntryName> growing)
    {
        var files = growing.ConvertAll(entry => entry.File!.Content!.Growing!);
        for (var attempt = 1; attempt <= MaxMeasurements; attempt++)
        {
            var first = files.ConvertAll(file => FileStatus.Of(file, isUncached: true));
            files.ForEach(FileBlocks.WaitForRunningWrite);
            var isSteady = files
                .Select(file => FileStatus.Of(file, isUncached: true).Size)
                .SequenceEqual(first.Select(status => status.Size));
            // A single file has had each of its lengths.
            if (isSteady || (files.Count == 1 && attempt == MaxMeasurements))
            {
                return growing.Zip(first).ToDictionary();
            }
        }

        return null;
    }

    private static Differences Extend(TrackedVolume volume, Dictionary<EntryName, FileStatus>? measured)
    {
        var found = new Differences();
        foreach (var entry in volume.GrowingFiles())
        {
            if (measured is null || !entry.File!.Content!.Extend(measured[entry]))
            {
                found.Add(entry);
            }
        }

        return found;
    }

    // The instant is that of the measurement. The comparisons before and after it cover all other files.
    private TimeSpan Converge(List<TrackedVolume> volumes)
    {
        var started = Stopwatch.GetTimestamp();
        ForEach(volumes, Compare);
        while (true)
        {
            var instant = Stopwatch.GetElapsedTime(started);
            var measured = Measure([.. volumes.SelectMany(volume => volume.GrowingFiles())]);
            var hasConverged = ForEach(volumes, volume => Extend(volume, measured)) && ForEach(volumes, Compare);
            if (hasConverged || Stopwatch.GetElapsedTime(started) > s_round)
            {
                return instant;
            }
        }
    }

    private Differences Compare(TrackedVolume volume) => new VolumeComparison(volume, _watcher, _mapped, _limits).Run();

    private Differences Confirm(TrackedVolume volume)
    {
        var found = volume.IsQuiet ? Compare(volume) : new VolumeAudit(volume, _watcher, _mapped, _limits).Run();
        volume.IsQuiet &= !found.HasChanges;
        volume.Volume.RequireInPlace();
        return found;
    }

    /// <returns>Whether the step has found no change in any of them.</returns>
    private bool ForEach(List<TrackedVolume> volumes, Func<TrackedVolume, Differences> step)
    {
        foreach (var volume in volumes.Where(volume => volume.Failure is null))
        {
            var started = Stopwatch.GetTimestamp();
            var found = TryStep(volume, step);
            var before = _round[volume];
            var elapsed = before.Elapsed + Stopwatch.GetElapsedTime(started);
            _round[volume] = new(
                volume.Name,
                [.. found.Paths],
                before.WasChanged || found.HasChanges,
                found.HasGrown,
                elapsed,
                volume.Failure
            );
        }

        return volumes.TrueForAll(volume => _round[volume].Changed.Count == 0);
    }

    // A volume that fails does not cost the others.
    private Differences TryStep(TrackedVolume volume, Func<TrackedVolume, Differences> step)
    {
        try
        {
            _limits.BeginStep();
            return step(volume);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            volume.Failure = new Failure(
                (exception as RequestFailedException)?.Kind ?? FailureKind.Other,
                exception.Message
            );
            volume.Root.Discard();
            return new Differences();
        }
    }
}
