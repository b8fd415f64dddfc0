using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Segments;

namespace Dr.History.Changes;

/// <summary>The time from one point to the next, or to the end of what is stored.</summary>
/// <param name="Part">The source that is read.</param>
/// <param name="Replay">The changes that follow <paramref name="Start"/>; null if none are stored.</param>
/// <param name="End">The next point, if the changes do not reach it; otherwise null.</param>
internal sealed record HistoryInterval(
    string Part,
    RestoreSource.FromPoint Start,
    ChangeReplay? Replay,
    RestoreSource.FromPoint? End
)
{
    public DateTimeOffset Until => End?.Point.StartedAt ?? Replay?.Reached ?? Start.Point.StartedAt;

    /// <summary>The option that gives the state just before a change.</summary>
    /// <param name="previous">The time of the last change that must be part of that state.</param>
    public string Before(HistoryChange change, DateTimeOffset? previous)
    {
        if (change.After is not { } after)
        {
            return Replay is null ? $"--from {Start.Point.Id}" : $"--at {RestoreMoment.Text(Replay.Reached)}";
        }

        if (change.IsLastOfLog)
        {
            return $"--from {Start.Point.Id} --at now";
        }

        var time = DateTimeOffset.FromUnixTimeMilliseconds(change.Time.AddMicroseconds(-1).ToUnixTimeMilliseconds());
        var isInexact =
            previous > time
            || time < Start.Point.CompletedAt
            || Replay!.ReadLate.Any(range => after >= range.From && after < range.To);
        return isInexact && Part == RestoreParts.Etcd ? $"--at-revision {after}" : $"--at {RestoreMoment.Text(time)}";
    }
}

/// <summary>What happened in one interval to the items of a query.</summary>
/// <param name="Changes">Oldest first.</param>
/// <param name="Present">The names of the items that exist at its end, and whether the query names each itself.</param>
internal sealed record IntervalChanges(List<HistoryChange> Changes, IReadOnlyDictionary<string, bool> Present);
