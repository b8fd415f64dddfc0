using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Moments;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Brings the first passes over a namespace's volumes, and the copies of its servers, to one moment.</summary>
/// <param name="startedAt">Before the first pass.</param>
internal sealed class NamespaceMoment(
    NodeCopies nodes,
    IReadOnlyList<IServerCopy> servers,
    DateTimeOffset startedAt,
    TimeProvider clock
)
{
    /// <exception cref="Errors.DrException">The store failed. Other failures are results.</exception>
    public async Task<MomentResult> RunAsync(IEnumerable<CopyResult> firstPasses, CancellationToken cancellationToken)
    {
        var passes = firstPasses.ToDictionary(pass => pass.Name);
        var result = await AttemptAsync(passes, cancellationToken);
        var isRepeated = false;
        foreach (var first in result.Failed.Select(name => passes[name]).Where(pass => !pass.IsAcknowledged))
        {
            // After a long pass, the changes may be too many, or the pod may have been replaced. Its databases may also be too large.
            var second = await RepeatPassAsync(first, cancellationToken) ?? first;
            passes[first.Name] = await CopyChangedDatabasesAsync(second, cancellationToken);
            isRepeated |= passes[first.Name].Fresh != first.Fresh;
        }

        result = isRepeated ? await AttemptAsync(passes, cancellationToken) : result;
        var volumes = new Dictionary<string, CopyResult>();
        foreach (var (name, volume) in result.Volumes)
        {
            volumes[name] = volume.Fresh is null ? volume : await CompleteAsync(volume, cancellationToken);
        }

        return result with
        {
            Volumes = volumes,
        };
    }

    // A hook chooses its own moment, and the mount of Dr's reader has ended with its pod.
    private static bool TakesPart(CopyResult pass) =>
        pass is { Fresh.IsIncomplete: false, HasHook: false } && pass.Mount?.Pod.IsHelper != true;

    // Volumes that have not changed since their last backup had this state when the first pass began. A single volume that has changed
    // before its pass, and not during it, had it only from then on.
    private DateTimeOffset MomentAtRest(IEnumerable<CopyResult> passes) =>
        passes.Where(TakesPart).Max(pass => pass.ReadAt) ?? startedAt;

    private async Task<MomentResult> AttemptAsync(
        Dictionary<string, CopyResult> passes,
        CancellationToken cancellationToken
    )
    {
        await using var search = new MomentSearch(clock, cancellationToken);
        var attempt = new MomentAttempt(nodes, search, servers, cancellationToken);
        var tracked = passes
            .Values.Where(pass => TakesPart(pass) && pass.Baseline is not null && !pass.Covered.Contains(""))
            .ToList();
        var isAtRest = servers.Count == 0 && tracked.TrueForAll(pass => pass.IsSameAsParent);
        var moment = isAtRest ? MomentAtRest(passes.Values) : await attempt.RunAsync(tracked);
        var volumes = attempt.Results.UnionBy(passes.Values, result => result.Name);
        return new MomentResult(volumes.ToDictionary(result => result.Name, WithMoment), search.Marks, attempt.Failed);

        CopyResult WithMoment(CopyResult result) =>
            TakesPart(result) && result.MomentFailure is null
                ? result with
                {
                    Fresh = result.Fresh! with { Moment = moment, CapturedAt = moment },
                }
                : result;
    }

    /// <returns>Null if the first pass is the better one.</returns>
    private async Task<CopyResult?> RepeatPassAsync(CopyResult first, CancellationToken cancellationToken)
    {
        // The files of a server cannot be read again after its backup mode has ended.
        if (first.Wanted.Excluded is not [])
        {
            return null;
        }

        var parent = await ForgetChangeTimesAsync(first, cancellationToken);
        var second = await nodes.CopyAsync(first.Wanted with { FirstPass = parent.Fresh });
        var isSameVolume = second.Mount is not null || second.SameVolume == first.SameVolume;
        return second.Fresh is { IsIncomplete: false } && isSameVolume ? second : null;
    }

    /// <summary>Where the files are of no single moment, the databases among them can still be.</summary>
    private async Task<CopyResult> CompleteAsync(CopyResult result, CancellationToken cancellationToken)
    {
        var copied = await CopyChangedDatabasesAsync(result, cancellationToken);
        return copied.IsConverged || copied.Wanted.Owned.Count > 0
            ? copied
            : await ForgetChangeTimesAsync(copied, cancellationToken);
    }

    private Task<CopyResult> CopyChangedDatabasesAsync(CopyResult result, CancellationToken cancellationToken)
    {
        var torn = result.Scan.Databases.Where(found =>
            result.AllowsFileCopy(found)
            && result.Scan.HasChanged(found.Engine, found.Path)
            && (!result.IsConverged || FileScan.HasPrefix(found.Path, result.Wanted.Owned))
        );
        return BusyFileCopy.RunAsync(nodes, result, torn, cancellationToken);
    }

    private async Task<CopyResult> ForgetChangeTimesAsync(CopyResult result, CancellationToken cancellationToken)
    {
        if (result.Scan.Changed is not [_, ..] changed)
        {
            return result;
        }

        var editor = await nodes.EditAsync(result);
        await editor.ForgetChangeTimesAsync(changed, cancellationToken);
        return result with { Fresh = await editor.SaveAsync(cancellationToken) };
    }
}

/// <param name="Volumes">By name.</param>
/// <param name="Failed">See <see cref="MomentAttempt.Failed"/>.</param>
internal sealed record MomentResult(
    IReadOnlyDictionary<string, CopyResult> Volumes,
    ServerMarks Marks,
    IReadOnlyList<string> Failed
);
