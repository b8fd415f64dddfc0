using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>Chooses a timeline that no earlier restore or failover has used, without reading the site's archive. Pure.</summary>
internal static class TimelineNumbers
{
    // One number is skipped for each minute, and more at first, when restores may follow each other quickly.
    private const int EarlySeconds = 600;
    private const int EarlyStepSeconds = 5;

    // A recovery starts a process for each number that it skips, so all weeks after the first share their numbers.
    private const int WeekMinutes = 7 * 24 * 60;

    /// <param name="histories">Of the staged members.</param>
    public static long Choose(StagedDatabase database, IReadOnlyList<LaterHistory> histories)
    {
        var plan = database.Plan;
        var recorded = Math.Max(plan.LastTimeline, histories.Max(history => history.Restored));
        var present = histories.Select(history => history.Present).ToList();
        var hasAll = present.Count == plan.Servers.Count && plan.OtherMembers is null && !plan.MayFailOver;
        return Choose(recorded, hasAll ? present : [.. present, 0], database.Now - plan.LastSeen);
    }

    /// <summary>
    /// The next number, if the files of all members show how far they have got. An archive's tools find a timeline by counting up, so
    /// numbers are skipped only otherwise: more than failovers can have used, and more than an earlier restore has skipped.
    /// </summary>
    /// <param name="recorded">The highest of any point or earlier restore.</param>
    /// <param name="present">For each member, the highest in the files that are replaced; 0 if those are gone.</param>
    /// <param name="unseen">The time since the newest point.</param>
    public static long Choose(long recorded, IReadOnlyList<long> present, TimeSpan unseen)
    {
        var next = Math.Max(recorded, present.Max()) + 1;
        if (!present.Contains(0) && present.Max() >= recorded)
        {
            return next;
        }

        var seconds = (long)unseen.Duration().TotalSeconds;
        var minutes = seconds / 60;
        var late = minutes < WeekMinutes ? minutes : WeekMinutes + (minutes % WeekMinutes);
        return next + 1 + (Math.Min(seconds, EarlySeconds) / EarlyStepSeconds) + late;
    }
}
