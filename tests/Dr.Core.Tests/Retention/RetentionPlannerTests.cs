using Dr.Proofs;
using Dr.Retention;

namespace Dr.Core.Tests.Retention;

public sealed class RetentionPlannerTests
{
    private static readonly DateTimeOffset s_now = new(2026, 11, 22, 4, 0, 0, TimeSpan.Zero);
    private static readonly RetentionPolicy s_twoDays = new()
    {
        AtLeast = 1,
        Daily = 2,
        Weekly = 0,
        Monthly = 0,
        Yearly = 0,
    };

    [Fact]
    public void Every_point_has_all_its_reasons()
    {
        var points = Enumerable.Range(0, 40).Select(night => Histories.Point(Night(night))).ToList();

        var plan = Plan(new RetentionPolicy(), Histories.Facts(points, held: [points[30].Id]));

        Assert.Equal(
            [
                "newest proven",
                "one of the newest 3",
                "daily 1 of 14",
                "weekly 1 of 8",
                "monthly 1 of 12",
                "yearly 1 of 3",
            ],
            plan.Of(points[0].Id).Reasons
        );
        Assert.Equal(["daily 14 of 14"], plan.Of(points[13].Id).Reasons);
        Assert.Equal(["held by test since 2026-10-23: because the auditor asked"], plan.Of(points[30].Id).Reasons);
        Assert.Equal(
            [
                "older than the newest 14 days",
                $"{points[14].Id} is kept for its week",
                $"{points[0].Id} is kept for its month, year",
            ],
            plan.Of(points[16].Id).Reasons
        );
    }

    [Fact]
    public void A_proven_point_represents_its_day_rather_than_a_newer_unproven_one()
    {
        var proven = Histories.Point(Night(1));
        var later = Histories.Point(Night(1).AddHours(9), PointState.Stored);

        var plan = Plan(s_twoDays, Histories.Facts([Histories.Point(Night(0)), later, proven]));

        Assert.False(plan.Of(later.Id).Stays);
        Assert.Equal(["daily 2 of 2"], plan.Of(proven.Id).Reasons);
    }

    [Fact]
    public void A_point_without_its_keys_does_not_represent_the_week()
    {
        var whole = Histories.Point(Night(1));
        var later = Histories.Point(Night(1).AddHours(9)) with { IsDegraded = true };

        var plan = Plan(s_twoDays, Histories.Facts([Histories.Point(Night(0)), later, whole]));

        Assert.Equal([Night(0), Night(1)], plan.Staying().Select(id => id.Time));
    }

    [Fact]
    public void The_last_complete_point_stays_after_any_number_of_incomplete_nights()
    {
        var degraded = Enumerable.Range(0, 9).Select(night => Histories.Point(Night(night)) with { IsDegraded = true });
        var whole = new[] { 9, 10 }.Select(night => Histories.Point(Night(night))).ToList();

        var plan = Plan(s_twoDays, Histories.Facts([.. degraded, .. whole]));

        Assert.Equal([Night(0), Night(1), Night(9)], plan.Staying().Select(id => id.Time));
        Assert.Equal(["newest proven that is not degraded"], plan.Of(whole[0].Id).Reasons);
    }

    [Fact]
    public void No_number_of_suspect_nights_displaces_a_good_point()
    {
        var suspect = Enumerable.Range(0, 10).Select(night => Histories.Point(Night(night), PointState.Suspect));
        var good = Enumerable.Range(10, 5).Select(night => Histories.Point(Night(night), PointState.Verified)).ToList();

        var plan = Plan(s_twoDays, Histories.Facts([.. suspect, .. good]));

        Assert.Equal([Night(0), Night(1), Night(10), Night(11)], plan.Staying().Select(id => id.Time));
        Assert.Contains("daily 2 of 2 among the suspect", plan.Of(Histories.Id(Night(1))).Reasons);
    }

    [Fact]
    public void Points_dated_in_the_future_displace_no_other_point()
    {
        var ahead = Histories.Point(s_now.AddYears(70));
        // the following ids sort after that one, within seconds, but their days are still correct
        var nights = Enumerable
            .Range(0, 5)
            .Select(night => new PointFacts(
                Histories.Id(ahead.StartedAt.AddSeconds(10 - night)),
                Night(night),
                PointState.Stored
            ))
            .ToList();

        var plan = Plan(s_twoDays, Histories.Facts([.. nights, ahead]));

        Assert.Equal([nights[0].Id, nights[1].Id, ahead.Id], plan.Staying());
    }

    [Fact]
    public void Days_use_the_time_zone_of_the_policy()
    {
        // 00:30 and 23:30 in Berlin on the 21st; the first is still the 20th in UTC
        var first = Histories.Point(new DateTimeOffset(2026, 11, 20, 23, 30, 0, TimeSpan.Zero));
        var second = Histories.Point(new DateTimeOffset(2026, 11, 21, 22, 30, 0, TimeSpan.Zero));
        var berlin = TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin");

        Assert.Equal(2, Plan(s_twoDays, Histories.Facts([second, first])).Staying().Count);
        Assert.Equal(
            [second.Id],
            Plan(s_twoDays with { TimeZone = berlin }, Histories.Facts([second, first])).Staying()
        );
    }

    [Fact]
    public void A_lock_keeps_a_point_until_it_ends()
    {
        var points = Enumerable.Range(0, 4).Select(night => Histories.Point(Night(night))).ToList();
        var facts = Histories.Facts(points) with
        {
            Locks = new Dictionary<RecoveryPointId, DateTimeOffset>
            {
                [points[2].Id] = s_now.AddDays(1),
                [points[3].Id] = s_now.AddSeconds(-1),
            },
        };

        var plan = Plan(s_twoDays, facts);

        Assert.Equal(["locked until 2026-11-23 04:00Z"], plan.Of(points[2].Id).Reasons);
        Assert.False(plan.Of(points[3].Id).Stays);
    }

    [Fact]
    public void Objects_without_a_manifest_are_removed_once_their_capture_is_certainly_dead()
    {
        var atWork = new Remains(Histories.Id(s_now.AddHours(-30)), 1, s_now.AddHours(-30), WasPoint: false);
        var dead = new Remains(Histories.Id(s_now.AddHours(-50)), 1, s_now.AddHours(-50), WasPoint: false);

        var plan = Plan(s_twoDays, Histories.Facts([], remains: [atWork, dead]));

        Assert.Equal([atWork.Id], plan.Staying());
        Assert.Empty(plan.Findings);
    }

    [Fact]
    public void Artifacts_of_a_good_night_whose_manifest_was_lost_are_reported_and_not_touched()
    {
        var points = new[] { 0, 2, 3 }.Select(night => Histories.Point(Night(night))).ToList();
        var lost = new Remains(Histories.Id(Night(1)), 1, Night(1), WasPoint: true);
        // the policy would not keep this one: an interrupted prune left it
        var pruned = new Remains(Histories.Id(Night(9)), 1, Night(9), WasPoint: true);

        var plan = Plan(s_twoDays with { Daily = 3 }, Histories.Facts(points, remains: [lost, pruned]));

        Assert.True(plan.Of(lost.Id).Stays);
        Assert.False(plan.Of(pruned.Id).Stays);
        Assert.Equal(
            ("point.manifest-lost", $"{lost.Id}"),
            Assert.Single(plan.Findings.Select(f => (f.Code, f.Subject)))
        );
    }

    private static DateTimeOffset Night(int ago) =>
        new DateTimeOffset(2026, 11, 22, 2, 0, 0, TimeSpan.Zero).AddDays(-ago);

    private static PrunePlan Plan(RetentionPolicy policy, RetentionFacts facts) =>
        RetentionPlanner.Plan(Histories.Cluster, policy, facts, s_now);
}
