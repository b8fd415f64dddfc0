using Dr.Proofs;
using Dr.Retention;
using FsCheck;
using FsCheck.Fluent;

namespace Dr.Core.Tests.Retention;

/// <summary>Randomly generated histories and policies.</summary>
public sealed class RetentionPropertyTests
{
    private static readonly DateTimeOffset s_begin = new(2024, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Protected_points_are_never_removed() =>
        ForAll(sample =>
        {
            var stays = sample.Plan().Staying().ToHashSet();
            var sound = sample.Points.Where(point => point.State != PointState.Suspect).ToList();
            var proven = sample.Points.Where(point => point.State == PointState.Proven).ToList();
            var newestProven = proven.Take(1).Concat(proven.Where(point => !point.IsDegraded).Take(1));

            return newestProven.Concat(sound.Take(sample.Policy.AtLeast)).All(point => stays.Contains(point.Id))
                && sample.Held.Concat(sample.Locked).All(stays.Contains);
        });

    [Fact]
    public void A_prune_interrupted_anywhere_and_rerun_keeps_the_same_points() =>
        ForAll(sample =>
        {
            var plan = sample.Plan();
            var random = new Random(sample.Seed);
            var gone = plan.Going.Where(_ => random.Next(2) == 0).Select(decision => decision.Id).ToHashSet();

            var again = sample with { Points = [.. sample.Points.Where(point => !gone.Contains(point.Id))] };
            var whole = sample with { Points = [.. sample.Points.Where(point => plan.Of(point.Id).Stays)] };

            return again.Plan().Staying().SequenceEqual(plan.Staying()) && !whole.Plan().Going.Any();
        });

    [Fact]
    public void A_new_suspect_point_removes_no_good_one_and_any_new_point_at_most_one_per_rule() =>
        ForAll(sample =>
        {
            var before = sample.Plan().Staying();
            var now = sample.Now.AddDays(1 + (sample.Seed % 40));

            IEnumerable<PointFacts> Displaced(PointState state)
            {
                var after = (
                    sample with
                    {
                        Points = [Histories.Point(now, state), .. sample.Points],
                        Now = now,
                    }
                ).Plan();
                return sample.Points.Where(point => before.Contains(point.Id) && !after.Of(point.Id).Stays);
            }

            return Displaced(PointState.Suspect).All(point => point.State == PointState.Suspect)
                && Displaced(PointState.Proven).Count() <= 7;
        });

    [Fact]
    public void A_more_generous_policy_keeps_all_that_the_other_kept() =>
        ForAll(sample =>
        {
            var policy = sample.Policy;
            var generous = policy with { Daily = policy.Daily + 1, Monthly = policy.Monthly + 2, AtLeast = 4 };
            return !sample.Plan().Staying().Except((sample with { Policy = generous }).Plan().Staying()).Any();
        });

    private static void ForAll(Func<History, bool> holds) =>
        Prop.ForAll(AnyHistory().ToArbitrary(), holds).Check(Config.QuickThrowOnFailure.WithMaxTest(400));

    private static Gen<History> AnyHistory() =>
        from count in Gen.Choose(0, 60)
        from hours in Gen.Frequency((3, Gen.Choose(1, 40)), (1, Gen.Choose(100, 2000))).ArrayOf(count)
        from states in Gen.Elements(Enum.GetValues<PointState>()).ArrayOf(count)
        from marks in Gen.Choose(0, 14).ArrayOf(count)
        from counts in Gen.Choose(0, 6).ArrayOf(5)
        from seed in Gen.Choose(0, 1_000_000)
        select History.Of(hours, states, marks, counts, seed);

    private sealed record History(
        IReadOnlyList<PointFacts> Points,
        IReadOnlyList<RecoveryPointId> Held,
        IReadOnlyList<RecoveryPointId> Locked,
        RetentionPolicy Policy,
        DateTimeOffset Now,
        int Seed
    )
    {
        public static History Of(int[] hours, PointState[] states, int[] marks, int[] counts, int seed)
        {
            var time = s_begin;
            var points = hours
                .Select(
                    (gap, i) =>
                        Histories.Point(time = time.AddHours(gap), states[i]) with
                        {
                            IsDegraded = marks[i] % 4 == 3,
                        }
                )
                .ToList();
            return new History(
                [.. points.AsEnumerable().Reverse()],
                [.. points.Where((_, i) => marks[i] == 0).Select(point => point.Id)],
                [.. points.Where((_, i) => marks[i] == 1).Select(point => point.Id)],
                new RetentionPolicy
                {
                    AtLeast = 1 + (counts[0] / 2),
                    Daily = counts[1],
                    Weekly = counts[2],
                    Monthly = counts[3],
                    Yearly = counts[4] / 2,
                },
                time.AddHours(1),
                seed
            );
        }

        public PrunePlan Plan() =>
            RetentionPlanner.Plan(
                Histories.Cluster,
                Policy,
                Histories.Facts(Points, Held) with
                {
                    Locks = Locked.ToDictionary(id => id, _ => Now.AddYears(1)),
                },
                Now
            );
    }
}
