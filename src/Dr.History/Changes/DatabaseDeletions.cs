using Dr.History.Browsing;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;

namespace Dr.History.Changes;

/// <summary>Chooses the transaction that <c>--before-deletion</c> means in the databases on volumes. A wrong guess would discard good rows.</summary>
/// <param name="isCurrent">Whether their logs reach the present.</param>
public sealed class DatabaseDeletions(IReadOnlyList<DatabaseEvents> databases, bool isCurrent, DateTimeOffset now)
{
    private const int MaxListed = 8;

    private static readonly TimeSpan s_searched = TimeSpan.FromDays(1);

    // Small deletions and other damage are not listed, so an old deletion may not be what the user means.
    private static readonly TimeSpan s_recent = TimeSpan.FromHours(1);

    // One script runs its statements in quick succession.
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_longestBurst = TimeSpan.FromSeconds(30);

    private readonly List<Candidate> _candidates =
    [
        .. databases
            .SelectMany(database => CandidatesIn(database, now - s_searched))
            .OrderBy(candidate => candidate.First.Time),
    ];

    /// <summary>The time of the last that is not routine; null if there is none.</summary>
    public DateTimeOffset? Newest => _candidates.LastOrDefault()?.First.Time;

    /// <summary>A line for the last candidate, and for the largest others.</summary>
    public IEnumerable<string> Lines =>
        _candidates
            .OrderByDescending(candidate => candidate == _candidates[^1])
            .ThenByDescending(candidate => candidate.Events.Max(found => (found.Kind, found.Rows)))
            .Take(MaxListed)
            .OrderBy(candidate => candidate.First.Time)
            .Select(candidate => $"{candidate.First.Before}  {DatabaseChanges.Describe(candidate.Changes)}");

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
            isCurrent &= await history.Logs.CatchUpAsync(ClaimName.Of(scope).Namespace, now, cancellationToken);
            found.AddRange(
                await history.Logs.ReadAsync(scope, now - s_searched - Recurrence.Context, cancellationToken)
            );
        }

        return new([.. found.DistinctBy(database => (database.Claim, database.UnbrokenSince))], isCurrent, now);
    }

    /// <param name="ofObjects">A deletion of objects that may be meant too; null if there is none.</param>
    /// <returns>The entry with which the deletion began.</returns>
    /// <exception cref="SeveralDeletionsException">The choice is not clear.</exception>
    public HistoryEntry Choose(HistoryChange? ofObjects)
    {
        if (ofObjects is not null)
        {
            var line = $"{ofObjects.Interval.Before(ofObjects, null)}  deleted {ofObjects.Name}";
            throw new SeveralDeletionsException([line, .. Lines]);
        }

        return FindDoubt() is { } doubt ? throw new SeveralDeletionsException([.. Lines], doubt) : _candidates[0].First;
    }

    private string? FindDoubt() =>
        _candidates switch
        {
            _ when !isCurrent => "the stored logs do not reach the present",
            not [_] => "the last day has several",
            [{ PrecedesGap: true }] => "the log has a gap after the last one, which may be a restore",
            [var only] when now - only.First.Time > s_recent => "the last one is more than an hour old",
            [var only] when !only.Events[0].IsTotal => "a job may have made the last one",
            [var only] when FollowsOthers(only.Events[0]) => "its table has earlier deletions",
            _ => null,
        };

    // The last of many batches empties its table too.
    private bool FollowsOthers(LogEvent deletion) =>
        deletion.Kind == LogEventKind.Delete
        && databases
            .SelectMany(database => database.Events)
            .Any(other => other.Kind == deletion.Kind && other.Name == deletion.Name && other.Time < deletion.Time);

    private static List<Candidate> CandidatesIn(DatabaseEvents database, DateTimeOffset since)
    {
        var routine = Recurrence.RoutineAmong(database.Events);
        var candidates = new List<Candidate>();
        foreach (var found in database.Events.Except(routine).Where(found => found.Time >= since))
        {
            if (candidates is not [.., var last] || !last.IsContinuedBy(found))
            {
                candidates.Add(last = new(database.Claim, [], found.Time < database.UnbrokenSince));
            }

            last.Events.Add(found);
        }

        return candidates;
    }

    private sealed record Candidate(string Claim, List<LogEvent> Events, bool PrecedesGap)
    {
        public HistoryEntry First => DatabaseChanges.EntriesOf(Claim, Events).First();

        public List<HistoryChange> Changes =>
            [.. DatabaseChanges.EntriesOf(Claim, Events).SelectMany(entry => entry.Changes)];

        public bool IsContinuedBy(LogEvent found) =>
            found.Time - Events[^1].Time <= s_pause && found.Time - Events[0].Time <= s_longestBurst;
    }
}
