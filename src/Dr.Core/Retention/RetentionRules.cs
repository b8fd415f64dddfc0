using Dr.Proofs;

namespace Dr.Retention;

/// <summary>All that the rules say of all points. Pure.</summary>
internal static class RetentionRules
{
    public static ILookup<RecoveryPointId, Verdict> Evaluate(
        RetentionPolicy policy,
        IReadOnlyList<PointFacts> points,
        DateTimeOffset now
    )
    {
        var past = points.Where(point => point.StartedAt <= now).ToList();
        var copies = NewestCopies(points, point => point.Missing, "copy").ToList();
        var completeCopies = NewestCopies(points, point => point.Missing.Concat(point.Incomplete), "complete copy");
        var verdicts = NewestProven(points)
            .Concat(copies)
            .Concat(
                (points.MaxBy(point => point.Id)?.Shrunk ?? []).Select(state => new Verdict(
                    state.Point,
                    true,
                    $"last good state of {state.Source}"
                ))
            )
            .Concat(
                points
                    .Where(point => point.MayBeIntact)
                    .Select(point => new Verdict(
                        point.Id,
                        true,
                        "may be the last intact point until the shared data is repaired"
                    ))
            )
            .Concat(completeCopies.ExceptBy(copies.Select(verdict => verdict.Id), verdict => verdict.Id))
            .Concat(Newest(points, point => point.HasSecondOpener, "newest that a second identity opened"))
            .Concat(Newest(points, point => point.HasOpenedKeys, "newest whose keys were opened"))
            .Concat(Databases(points, now))
            .Concat(points.Except(past).Select(Ahead))
            .Concat(Count(policy, past.Where(point => point.State != PointState.Suspect)))
            .Concat(Count(policy, past.Where(point => point.State == PointState.Suspect)).Select(Suspect))
            .ToList();
        var kept = verdicts.Where(verdict => verdict.Stays).Select(verdict => verdict.Id).ToHashSet();
        var named = points.Where(point => kept.Contains(point.Id)).SelectMany(point => point.Keeps).Distinct();
        return verdicts
            .Concat(named.Select(other => new Verdict(other.Point, true, other.Reason)))
            .ToLookup(verdict => verdict.Id);
    }

    private static IEnumerable<Verdict> NewestProven(IEnumerable<PointFacts> points)
    {
        var proven = points
            .Where(point => point.State == PointState.Proven)
            .OrderByDescending(point => point.Id)
            .ToList();
        foreach (var newest in proven.Take(1))
        {
            yield return new Verdict(newest.Id, true, "newest proven");
        }

        // A degraded point may lack what is needed most, such as the keys.
        if (proven.Find(point => !point.IsDegraded) is { } whole && whole != proven[0])
        {
            yield return new Verdict(whole.Id, true, "newest proven that is not degraded");
        }
    }

    // A failure is reported for as long as its proof exists, and the next check may be many nights away.
    // A damaged database is often deleted to get its application running, long before anyone asks for its data.
    private static IEnumerable<Verdict> Databases(IEnumerable<PointFacts> points, DateTimeOffset now) =>
        from database in new DatabaseHistory(points.SelectMany(point => point.DatabaseProofs)).CurrentOrFailedSince(
            now.AddDays(-30)
        )
        from kept in new[]
        {
            (Check: database.LastPassed, Result: "passed"),
            (Check: database.Failure, Result: "failed"),
        }
        where kept.Check is not null
        group database.Name by (kept.Check.Point, kept.Result) into names
        select new Verdict(
            names.Key.Point,
            true,
            $"last in which {names.First()}{(names.Count() > 1 ? $" and {names.Count() - 1} more" : "")} {names.Key.Result} the check"
        );

    // why: partial points must not push out the last copy of a source that keeps failing
    private static IEnumerable<Verdict> NewestCopies(
        IEnumerable<PointFacts> points,
        Func<PointFacts, IEnumerable<string>> gaps,
        string what
    )
    {
        var usable = points
            .Where(point => point.State != PointState.Suspect)
            .OrderByDescending(point => point.Id)
            .ToList();
        var proven = usable.FindAll(point => point.State == PointState.Proven);
        return from source in usable.Take(1).Concat(proven.Take(1)).SelectMany(gaps).Distinct()
            from copy in proven
                .Concat(usable)
                .Where(point => point.Sources.Except(gaps(point)).Contains(source))
                .Take(1)
            select new Verdict(
                copy.Id,
                true,
                $"newest {(copy.State == PointState.Proven ? "proven " : "")}{what} of {source}"
            );
    }

    // A wrong recipient in dr.yaml makes all later points, or their keys, unreadable. Also, this proof was made manually and is deleted with its point.
    private static IEnumerable<Verdict> Newest(
        IEnumerable<PointFacts> points,
        Func<PointFacts, bool> wasTried,
        string reason
    ) =>
        points
            .Where(point => point.State != PointState.Suspect && wasTried(point))
            .OrderByDescending(point => point.Id)
            .Take(1)
            .Select(point => new Verdict(point.Id, true, reason));

    // A clock was wrong, here or at capture. If the point were counted, it would displace a good point for years.
    private static Verdict Ahead(PointFacts point) => new(point.Id, true, "dated ahead of this machine's clock");

    private static IEnumerable<Verdict> Count(RetentionPolicy policy, IEnumerable<PointFacts> points)
    {
        // An interim point that the next one has replaced must not displace the point of another night.
        var ordered = points.OrderByDescending(point => point.Id).ToList();
        var counted = ordered.Where((point, index) => index == 0 || !IsReplaced(point, ordered[index - 1])).ToList();
        return counted
            .Take(policy.AtLeast)
            .Select(point => new Verdict(
                point.Id,
                true,
                policy.AtLeast == 1 ? "newest" : $"one of the newest {policy.AtLeast}"
            ))
            .Concat(PeriodRule.Of(policy).SelectMany(rule => rule.Evaluate(counted, policy.TimeZone)));
    }

    private static bool IsReplaced(PointFacts point, PointFacts next) =>
        point.IsInterim && !next.IsInterim && !point.Sources.Except(next.Sources).Any();

    // Counted separately, so that suspect points never displace good ones.
    private static Verdict Suspect(Verdict verdict) =>
        verdict with
        {
            Reason = verdict.Stays ? $"{verdict.Reason} among the suspect" : verdict.Reason,
        };
}
