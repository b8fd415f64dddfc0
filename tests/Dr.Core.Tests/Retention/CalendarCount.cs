using System.Globalization;
using Dr.Proofs;
using Dr.Retention;

namespace Dr.Core.Tests.Retention;

/// <summary>Computes which points stay from a calendar and the documented rules, independently of the production code.</summary>
internal static class CalendarCount
{
    /// <param name="all">Oldest first, including points removed long ago.</param>
    /// <param name="policy">How many points to keep.</param>
    /// <returns>Oldest first.</returns>
    public static IEnumerable<RecoveryPointId> Of(IReadOnlyList<Noted> all, RetentionPolicy policy)
    {
        var stays = new SortedSet<RecoveryPointId>();
        foreach (var suspect in new[] { false, true })
        {
            var some = all.Where(night => night.Point.State == PointState.Suspect == suspect).ToList();
            stays.UnionWith(some.TakeLast(policy.AtLeast).Select(night => night.Point.Id));
            stays.UnionWith(OneEach(some, policy.Daily, day => (day.Year, day.DayOfYear)));
            stays.UnionWith(OneEach(some, policy.Weekly, day => (ISOWeek.GetYear(day), ISOWeek.GetWeekOfYear(day))));
            stays.UnionWith(OneEach(some, policy.Monthly, day => (day.Year, day.Month)));
            stays.UnionWith(OneEach(some, policy.Yearly, day => (day.Year, 0)));
        }

        stays.UnionWith(all.Where(night => night.Point.State == PointState.Proven).TakeLast(1).Select(n => n.Point.Id));
        return stays;
    }

    private static IEnumerable<RecoveryPointId> OneEach(List<Noted> some, int count, Func<DateOnly, (int, int)> label)
    {
        foreach (var same in some.GroupBy(night => label(night.Day)).TakeLast(count))
        {
            var best = same.Max(night => night.Point.State);
            yield return same.Last(night => night.Point.State == best).Point.Id;
        }
    }
}
