using Dr.Errors;
using Dr.Infrastructure.Wording;
using Dr.Modules.Browsing;

namespace Dr.History.Changes;

/// <summary>Chooses the deletion that <c>--before-deletion</c> means for tables that still exist. A wrong guess would discard good rows. Pure.</summary>
internal static class TableDeletions
{
    private const int Factor = 10;
    private const int MaxListed = 8;

    /// <param name="changes">Of all named tables.</param>
    /// <returns>Null if nothing was deleted.</returns>
    /// <exception cref="DrException">The choice is not clear (<see cref="ErrorCode.Usage"/>).</exception>
    public static HistoryChange? Choose(IEnumerable<HistoryChange> changes)
    {
        // What preceded a restore was dealt with, unless the same command is repeated before any row has changed.
        var ordered = changes.OrderBy(change => change.Time).ToList();
        var restored = ordered
            .Where(change => change.IsRestore)
            .GroupBy(change => change.Name)
            .ToDictionary(table => table.Key, table => table.Last().Time);
        var recent = ordered.FindAll(change => !(change.Time <= restored.GetValueOrDefault(change.Name)));
        var isRepeated = !recent.Exists(change => change.Change == ChangeType.Deleted);
        var candidates = CandidatesIn(isRepeated ? ordered : recent);
        if (candidates.MaxBy(candidate => candidate.Size) is not { } largest)
        {
            return null;
        }

        // Rows are deleted all the time. The mistake must be far larger than each other deletion, only small ones may follow it,
        // and it must have removed at least as many rows as were changed afterwards.
        var others = candidates.FindAll(candidate => candidate != largest);
        var standsOut = others.TrueForAll(other =>
            largest.Size >= Factor * other.Size && (other.First.Time < largest.First.Time || other.Size < Factor)
        );
        return
            standsOut
            && !(isRepeated && recent.Exists(change => change.IsOfRows))
            && !(largest.Size < largest.LaterChanges)
            ? largest.First
            : throw Unclear(candidates);
    }

    // Deletions in quick succession, with no other change between them, are one candidate.
    private static List<Candidate> CandidatesIn(List<HistoryChange> changes)
    {
        var candidates = new List<Candidate>();
        var later = changes.Sum(change => change.Rows ?? 0);
        for (var (at, end) = (0, 1); at < changes.Count; (at, end) = (end, end + 1))
        {
            while (end < changes.Count && DeletionSearch.Continues(changes[end - 1], changes[end]))
            {
                end++;
            }

            later -= changes[at..end].Sum(change => change.Rows ?? 0);
            candidates.AddRange(
                changes[at].Change == ChangeType.Deleted ? [new Candidate(changes[at..end], later)] : []
            );
        }

        return candidates;
    }

    private static DrException Unclear(List<Candidate> candidates)
    {
        var listed = candidates
            .OrderByDescending(candidate => candidate == candidates[^1])
            .ThenByDescending(candidate => candidate.Changes.Exists(change => change.Statement is not null))
            .ThenByDescending(candidate => candidate.Changes.Sum(change => change.Size ?? 1))
            .ThenByDescending(candidate => candidate.First.Time)
            .Take(MaxListed)
            .OrderBy(candidate => candidate.First.Time)
            .Select(candidate => $"\n  {candidate.First.Interval.Before(candidate.First, null)}  {candidate}");
        return new DrException(
            ErrorCode.Usage,
            $"cannot determine which deletion is meant, so nothing was changed. The candidates:{string.Concat(listed)}"
                + (
                    candidates.Count > MaxListed
                        ? $"\n  and {candidates.Count - MaxListed} more, which `dr-restore history` lists"
                        : ""
                ),
            "instead of --before-deletion, use the option at the start of its line"
        );
    }

    /// <param name="LaterChanges">The row changes that a restore would discard besides it.</param>
    private sealed record Candidate(List<HistoryChange> Changes, long LaterChanges)
    {
        public HistoryChange First => Changes[0];

        /// <summary>Null if it is unknown.</summary>
        public long? Size { get; } = SizeOf(Changes);

        public override string ToString() =>
            string.Join(
                ", ",
                Changes
                    .GroupBy(change => (change.Name, change.Cascade, Verb: change.Statement?.TrimStart().Split(' ')[0]))
                    .Select(same =>
                        $"{same.Key.Name}: {(SizeOf(same) is { } rows ? HumanText.Count(rows, "row") : "an unknown number of rows")}"
                        + (
                            same.Key.Cascade is { } parent ? $" by cascade from {parent}"
                            : same.Key.Verb is { } verb ? $" by {verb}"
                            : ""
                        )
                    )
            ) + $"; {HumanText.Count(LaterChanges, "row change")} followed";

        private static long? SizeOf(IEnumerable<HistoryChange> changes) =>
            changes.Aggregate((long?)0, (sum, change) => sum + change.Size);
    }
}
