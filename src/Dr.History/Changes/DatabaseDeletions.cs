using Dr.Errors;
using Dr.History.Browsing;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;

namespace Dr.History.Changes;

/// <summary>Chooses the transaction that <c>--before-deletion</c> means in the databases on volumes. A wrong guess would discard good rows.</summary>
/// <param name="isCurrent">Whether their logs reach the present.</param>
public sealed class DatabaseDeletions(IReadOnlyList<DatabaseEvents> databases, bool isCurrent)
{
    private const int Factor = 10;
    private const int MaxListed = 8;

    // Small deletions are not listed, so an old one is probably not what the user means.
    private static readonly TimeSpan s_searched = TimeSpan.FromDays(1);

    // One script runs its statements in quick succession.
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_longestBurst = TimeSpan.FromSeconds(30);

    private readonly List<Candidate> _candidates =
    [
        .. databases.SelectMany(CandidatesIn).OrderBy(candidate => candidate.First.Time),
    ];

    /// <summary>The time of the last; null if there is none.</summary>
    public DateTimeOffset? Newest => _candidates.LastOrDefault()?.First.Time;

    public static async Task<DatabaseDeletions> ReadAsync(
        StoredHistory history,
        IEnumerable<ItemPath> items,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var found = new List<DatabaseEvents>();
        var isCurrent = true;
        foreach (var scope in items.Select(DatabaseChanges.ScopeOf).OfType<string>())
        {
            isCurrent &= await history.Logs.CatchUpAsync(scope.Split('/')[0], now, cancellationToken);
            found.AddRange(await history.Logs.ReadAsync(scope, now - s_searched, cancellationToken));
        }

        return new([.. found.DistinctBy(database => (database.Claim, database.UnbrokenSince))], isCurrent);
    }

    /// <param name="ofObjects">A deletion of objects that may be meant too; null if there is none.</param>
    /// <returns>The entry with which the deletion began.</returns>
    /// <exception cref="DrException">The choice is not clear (<see cref="ErrorCode.Usage"/>).</exception>
    public HistoryEntry Choose(HistoryChange? ofObjects)
    {
        // What preceded a gap may have been restored already.
        if (
            isCurrent
            && ofObjects is null
            && _candidates is [.. var others, { PrecedesGap: false } last]
            && others.TrueForAll(other => last.Rows >= Factor * Math.Max(1, other.Rows) && last.Kind >= other.Kind)
        )
        {
            return last.First;
        }

        var lines = _candidates
            .OrderByDescending(candidate => candidate == _candidates[^1])
            .ThenByDescending(candidate => (candidate.Kind, candidate.Rows))
            .Take(MaxListed)
            .OrderBy(candidate => candidate.First.Time)
            .Select(candidate => $"\n  {candidate.First.Before}  {DatabaseChanges.Describe(candidate.Changes)}")
            .Prepend(
                ofObjects is null ? "" : $"\n  {ofObjects.Interval.Before(ofObjects, null)}  deleted {ofObjects.Name}"
            );
        throw new DrException(
            ErrorCode.Usage,
            $"cannot determine which deletion is meant{(isCurrent ? "" : ", because the stored logs do not reach the present")}, so nothing was changed. The candidates:{string.Concat(lines)}",
            "instead of --before-deletion, use the option at the start of its line; `dr-restore history` lists all"
        );
    }

    private static List<Candidate> CandidatesIn(DatabaseEvents database)
    {
        var candidates = new List<Candidate>();
        foreach (var entry in DatabaseChanges.EntriesOf(database))
        {
            if (
                candidates is not [.., var last]
                || entry.Time - last.Changes[^1].Time > s_pause
                || entry.Time - last.First.Time > s_longestBurst
            )
            {
                candidates.Add(last = new(entry, [], entry.Time < database.UnbrokenSince));
            }

            last.Changes.AddRange(entry.Changes);
        }

        return candidates;
    }

    private sealed record Candidate(HistoryEntry First, List<HistoryChange> Changes, bool PrecedesGap)
    {
        public long Rows => Changes.Sum(change => change.Rows ?? 0);

        public LogEventKind Kind => Changes.Max(change => change.Operation!.Value);
    }
}
