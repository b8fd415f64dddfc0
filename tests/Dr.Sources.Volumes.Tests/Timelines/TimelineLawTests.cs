using System.Text.Json;
using Dr.Catalogs;
using Dr.Json;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Timelines;

namespace Dr.Sources.Volumes.Tests.Timelines;

/// <summary>The three laws of a timeline, in a simulated year.</summary>
public sealed class TimelineLawTests
{
    private const int Year = 365;

    [Theory]
    [InlineData(1)]
    public void Every_offered_moment_resolves_to_stored_data_and_all_stored_data_has_a_reason(int seed)
    {
        var site = new SimulatedSite(seed);
        var checkedMoments = 0;
        while (site.Day < Year)
        {
            site.RunDay();
            site.Primary.Prune(site.Now);
            site.RunCopy();
            site.Copy.Prune(site.Now);
            checkedMoments += AssertOffersResolve(site.Primary) + AssertOffersResolve(site.Copy);
            AssertOnlyExplainedData(site);
            AssertEndsAreKept(site);
            AssertManualBackupsKeepTheirObjects(site);
        }

        Assert.InRange(checkedMoments, 100_000, int.MaxValue);
        Assert.InRange(site.Applications.Sum(application => application.Ended.Count), 80, int.MaxValue);
    }

    [Theory]
    [InlineData(2, 3)]
    public void The_faults_of_one_application_change_nothing_for_the_others(int seed, int number)
    {
        var faulty = new SimulatedSite(seed);
        var healthy = new SimulatedSite(seed, number);
        var name = faulty.Applications[number].Name;
        var differentDays = 0;
        while (faulty.Day < Year)
        {
            var (withFaults, without) = (Answers(faulty), Answers(healthy));
            differentDays += withFaults[name].SequenceEqual(without[name]) ? 0 : 1;
            Assert.All(
                without.Concat(withFaults).Where(answers => answers.Key != name),
                answers => Assert.Equal(without[answers.Key], withFaults[answers.Key])
            );
        }

        Assert.InRange(differentDays, 30, Year);
    }

    [Fact]
    public void An_upgrade_keeps_the_point_that_an_earlier_release_chose_for_each_week()
    {
        var site = new SimulatedSite(3, size: 6) { IsReleased = true };
        while (site.Day < 60)
        {
            site.RunDay();
        }
        var weeks = site
            .Primary.List()
            .Points.GroupBy(entry => System.Globalization.ISOWeek.GetWeekOfYear(entry.Point.StartedAt.UtcDateTime));
        var chosen = weeks
            .Take(8)
            .Select(week =>
                week.MaxBy(entry => (entry.OwnState, !entry.Point.IsDegraded && entry.IsComplete, entry.Point.Id))!
            )
            .ToList();

        Assert.Subset(
            site.Primary.KeptByRules(site.Now).ToHashSet(),
            chosen.Select(entry => entry.Point.Id).ToHashSet()
        );
        Assert.Contains(
            chosen,
            entry =>
                entry.Point.StartedAt.DayOfWeek != DayOfWeek.Sunday && entry.Point.StartedAt < site.Now.AddDays(-21)
        );
    }

    private static void Require(bool holds, object what, ApplicationTimeline timeline)
    {
        if (!holds)
        {
            var backups = timeline.Backups.Select(backup =>
                $"{backup.GetType().Name} {backup.CompletedAt:u} usable={backup.IsUsable} {string.Join(' ', backup.Snapshots.Select(snapshot => snapshot.Snapshot))}"
            );
            Assert.Fail($"{what}\n{string.Join('\n', backups)}");
        }
    }

    /// <summary>Runs a day.</summary>
    /// <returns>By application, and under the empty name for the control plane.</returns>
    private static ILookup<string, string> Answers(SimulatedSite site)
    {
        site.RunDay();
        site.Primary.Prune(site.Now);
        var overview = site.OverviewOf(site.Primary);
        var rows = overview.Applications.Select(row => (row.Name, JsonSerializer.Serialize(row, DrJson.Line)));
        var kept = overview.Kept.Select(state => (ClaimName.Of(state.Name).Namespace, $"{state}"));
        var captures = site.Primary.Captures.Select(capture =>
            (capture.Entry.Namespace, $"capture {capture.Entry.Id}")
        );
        var logs = site
            .Primary.Chains.OrderBy(chain => chain.Key.Chain)
            .Select(chain =>
                (LogFacts.ApplicationOf(chain.Key.Stream), $"log {chain.Key.Chain} {chain.Value[0].Number}")
            );
        var ofControlPlane = site.Primary.KeptByRules(site.Now).Select(id => ("", $"{id}"));
        return rows.Concat(kept)
            .Concat(captures)
            .Concat(logs)
            .Concat(ofControlPlane)
            .ToLookup(pair => pair.Item1, pair => pair.Item2);
    }

    /// <returns>The number of moments.</returns>
    private static int AssertOffersResolve(SimulatedStore store)
    {
        var listing = store.List();
        var count = 0;
        foreach (var timeline in store.TimelinesOf(listing))
        {
            foreach (var offer in new OfferedBackups(timeline, _ => true).List().Where(offer => offer.Problem is null))
            {
                var claims = offer.Point is { } id
                    ? Resolve(
                        timeline,
                        listing,
                        timeline.Points.Single(point => point.Id == id),
                        CaptureScope.Pending,
                        null
                    )
                    : Resolve(timeline, listing, timeline.PointAt(offer.Time)!, CaptureScope.All, offer.Time);
                Require(claims.All(claim => store.Has(claim.Snapshot) && claim.Doubt is null), offer, timeline);
                Assert.True(
                    claims.Any(claim =>
                        claim.Source is PointBackup ? offer.Point is not null : claim.Source.CompletedAt == offer.Time
                    ),
                    $"{offer}"
                );
                count++;
            }
            count += timeline.Logs.Sum(log => AssertWindowResolves(store, listing, timeline, log));
            AssertProvenStateIsStored(store, listing, timeline);
        }
        return count;
    }

    private static int AssertWindowResolves(
        SimulatedStore store,
        CatalogListing listing,
        ApplicationTimeline timeline,
        StoredLog log
    )
    {
        var windows = new LogWindows(timeline);
        var segments = store.Chains[(log.Chain.Segments.Source, log.Chain.Segments.Id)];
        if (windows.WindowOf(SimulatedStore.RunOf(segments), null) is not { } window)
        {
            return 0;
        }
        DateTimeOffset[] moments = [window.From, window.From + ((window.Until - window.From) / 2), window.Until];
        foreach (var time in moments)
        {
            var claims = Resolve(timeline, listing, timeline.PointAt(time)!, CaptureScope.All, time);
            var start =
                log.Chain.BaseIn(claims.Where(claim => !claim.IsDamaged).Select(claim => claim.Snapshot))
                ?? windows.BasesOf(log.Chain).First(earlier => earlier.Backup.CompletedAt <= time).Server;
            Require(
                store.Has(start.Snapshot) && start.Moment <= time,
                $"{window} at {time} starts from {start.Snapshot.Snapshot}",
                timeline
            );
            Assert.InRange(start.LogEnd!.Offset, segments[0].From.Offset, segments[^1].To.Offset);
        }
        return moments.Length;
    }

    // `latest-proven` never returns damaged data without saying so, and never joins two lives.
    private static void AssertProvenStateIsStored(
        SimulatedStore store,
        CatalogListing listing,
        ApplicationTimeline timeline
    )
    {
        if (timeline.Points.FirstOrDefault(point => point.Entry.ControlPlane == PointState.Proven) is not { } proven)
        {
            return;
        }
        var claims = new ClaimChoice(timeline, new(proven.Point, listing, CaptureScope.All, StateDemand.Proven))
            .Resolve()
            .Claims;
        Assert.All(claims, claim => Assert.True(store.Has(claim.Snapshot) || claim.IsDamaged, claim.Snapshot.Snapshot));
        Assert.All(claims, claim => Assert.Equal(proven.ClusterUid, claim.Source.ClusterUid));
        var lives = new ClaimLives(timeline);
        Assert.All(
            claims,
            claim => Assert.True(lives.AreContinuous(claim.Source.Snapshots, claims.Select(other => other.Snapshot)))
        );
    }

    private static IReadOnlyList<ChosenClaim> Resolve(
        ApplicationTimeline timeline,
        CatalogListing listing,
        PointBackup start,
        CaptureScope scope,
        DateTimeOffset? at
    ) =>
        new ClaimChoice(
            timeline,
            new(start.Point, listing, scope, at is null ? StateDemand.AsStored : StateDemand.Undamaged) { At = at }
        )
            .Resolve()
            .Claims;

    private static void AssertOnlyExplainedData(SimulatedSite site)
    {
        // A second prune finds nothing without a reason, and the reasons do not pile up.
        Assert.Equal(0, site.Primary.Prune(site.Now));
        Assert.InRange(site.Primary.Points.Count, 1, 110);
        Assert.All(
            site.Primary.Captures.Where(capture => capture.CompletedAt < site.Now.AddDays(-35)),
            capture =>
                Assert.True(
                    capture.ClusterUid == "old" && site.Day < SimulatedSite.RestoredOnDay + 35,
                    $"{capture.Entry.Namespace} {capture.Entry.Id}"
                )
        );
    }

    private static void AssertManualBackupsKeepTheirObjects(SimulatedSite site)
    {
        var bases =
            from timeline in site.Primary.TimelinesOf(site.Primary.List())
            from capture in timeline.Captures
            where capture is { Entry.Kind: CaptureKind.Manual, IsUsable: true }
            select timeline.PointAt(capture.Time)!.Id;
        Assert.Subset(site.Primary.WithKeptChanges(site.Now), bases.ToHashSet());
    }

    private static void AssertEndsAreKept(SimulatedSite site)
    {
        var store = site.Primary;
        var listed = site.OverviewOf(store).Kept;
        foreach (var (snapshot, at) in site.Applications.SelectMany(application => application.Ended))
        {
            var isAwaited = site.Day <= SimulatedSite.RestoredOnDay && at.DayOfYear - 1 == SimulatedSite.ReplacedOnDay;
            if (isAwaited || site.Now - at < TimeSpan.FromDays(29))
            {
                Assert.True(
                    store.Snapshots.ContainsKey(snapshot.Snapshot) || site.HasLost(snapshot),
                    $"{snapshot.Snapshot} of {snapshot.CapturedAt}, ended at {at}, on day {site.Day}"
                );
            }
        }
        Assert.All(listed, state => Assert.False(state.Until < site.Now.AddDays(-5), $"{state}"));
        if (site.LastOfOldCluster is { } last && site.Day <= SimulatedSite.RestoredOnDay)
        {
            Assert.All([store, site.Copy], kept => Assert.Contains(kept.Points, point => point.Manifest.Id == last));
        }
    }
}
