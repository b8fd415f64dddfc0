using Dr.Capture;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Protection;
using Dr.Retention;
using Dr.Schedules;
using Dr.Stores;
using Dr.Testing.Points;

namespace Dr.Core.Tests.Catalogs;

public sealed class PartialPointTests : IDisposable
{
    private readonly PointFixture _fixture = new();

    private static BytesSource Etcd => new("etcd", ("etcd/snapshot.db", [1, 2, 3]));

    private static BytesSource MySql => new("mysql", ("mysql/rows.sql", [4]));

    [Fact]
    public async Task A_failed_source_is_named_and_the_others_are_committed()
    {
        var failure = new InvalidOperationException("first line\n  shop/private-name");

        var report = await _fixture
            .Backup(new FailingSource("objects", failure), Etcd)
            .RunAsync(CancellationToken.None);

        var point = Assert.Single((await _fixture.ListAsync()).Points).Point;
        Assert.Equal(["etcd"], point.Sources);
        Assert.Equal(["objects"], point.Missing);
        Assert.True(report.Degraded);
        Assert.Contains("private-name", Assert.Single(report.Findings).Message, StringComparison.Ordinal);
        var stored = Assert.Single(point.Manifest.Findings);
        Assert.Equal(("point.source-missing", "objects"), (stored.Code, stored.Subject));
        Assert.EndsWith("first line", stored.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Key_material_alone_makes_no_point()
    {
        var backup = _fixture.Backup(new FailingSource("etcd"), new BytesSource("keys", ("keys/pki.tar", [1])));

        await Assert.ThrowsAsync<SourceUnavailableException>(() => backup.RunAsync(CancellationToken.None));

        Assert.Empty((await _fixture.ListAsync()).Points);
    }

    [Fact]
    public async Task A_failed_store_makes_no_point()
    {
        var backup = _fixture.Backup(
            Etcd,
            new FailingSource("mysql", new StoreException(StoreErrorKind.Full, "full", ""))
        );

        await Assert.ThrowsAsync<StoreException>(() => backup.RunAsync(CancellationToken.None));

        Assert.Empty((await _fixture.ListAsync()).Points);
    }

    [Theory]
    [InlineData(PointSelector.Latest)]
    [InlineData(PointSelector.LatestProven)]
    public async Task Latest_is_the_newest_point_with_the_needed_parts(string text)
    {
        var (whole, partial) = (await NightAsync(MySql), await NightAsync(new FailingSource("mysql")));
        var listing = await _fixture.ListAsync();

        var forEtcd = ChosenPoint.Select(text, listing, ["etcd"]);
        var forBoth = ChosenPoint.Select(text, listing, ["etcd", "mysql"]);

        Assert.Equal((partial.Id, null), (forEtcd.Point.Id, forEtcd.Note));
        Assert.Equal(whole.Id, forBoth.Point.Id);
        Assert.Contains($"{partial.Id}", forBoth.Note, StringComparison.Ordinal);
        Assert.Equal(partial.Id, ChosenPoint.Select($"{partial.Id}", listing, ["mysql"]).Point.Id);
    }

    [Fact]
    public async Task The_rpo_is_based_on_the_oldest_source()
    {
        await NightAsync(MySql);
        for (var night = 0; night < 3; night++)
        {
            await NightAsync(new FailingSource("mysql"));
        }

        var seen = ClusterProtection.Of(
            _fixture.Layout.Cluster,
            await _fixture.ListAsync(),
            [],
            new Objective(TimeSpan.FromHours(26), TimeSpan.FromHours(4)),
            _fixture.Clock.GetUtcNow()
        );

        Assert.Equal(("mysql", 3), (seen.OldestSource?.Source, seen.ProvenAge?.Days));
        Assert.Contains(seen.Findings, finding => finding.Code == "protection.rpo-missed");
        Assert.Contains(seen.Findings, finding => finding.Code == "protection.partial");
    }

    [Fact]
    public void Retention_keeps_the_newest_proven_copy_of_a_source_that_keeps_failing()
    {
        var now = _fixture.Clock.GetUtcNow();
        var points = Enumerable
            .Range(0, 1500)
            .Select(age => now.AddDays(-age))
            .Select(
                (time, age) =>
                    new PointFacts(
                        RecoveryPointId.New(time, null, _fixture.Random),
                        time,
                        PointState.Proven,
                        IsDegraded: true
                    )
                    {
                        Sources = age < 1490 ? ["etcd"] : ["etcd", "mysql"],
                        Missing = age < 1490 ? ["mysql"] : [],
                    }
            )
            .ToList();
        var facts = new RetentionFacts(points, [], [], Array.Empty<Hold>().ToLookup(hold => hold.Id));

        var plan = RetentionPlanner.Plan(_fixture.Layout.Cluster, new RetentionPolicy(), facts, now);

        Assert.Equal(
            ["newest proven copy of mysql"],
            plan.Decisions.Single(decision => decision.Id == points[1490].Id).Reasons
        );
    }

    [Fact]
    public async Task A_backup_stays_due_until_every_source_is_in_a_point()
    {
        var due = (await NightAsync(new FailingSource("mysql"))).StartedAt;
        Assert.False((await _fixture.ListAsync()).HasPointSince(due, _fixture.Clock.GetUtcNow()));

        await _fixture.PointAsync(new FailingSource("etcd"), MySql);

        Assert.True((await _fixture.ListAsync()).HasPointSince(due, _fixture.Clock.GetUtcNow()));
    }

    [Fact]
    public async Task A_retry_that_gains_no_source_commits_no_point()
    {
        _fixture.Retried = ["mysql"];

        await Assert.ThrowsAsync<SourceUnavailableException>(() =>
            _fixture.PointAsync(Etcd, new FailingSource("mysql"))
        );

        Assert.Empty((await _fixture.ListAsync()).Points);
        Assert.Equal(["etcd"], (await _fixture.PointAsync(new FailingSource("etcd"), MySql)).Missing);
    }

    [Fact]
    public async Task A_damaged_source_gives_exit_code_4_although_another_succeeds()
    {
        var backup = _fixture.Backup(
            new FailingSource("etcd", new DrException(ErrorCode.Damaged, "members differ", "")),
            MySql
        );

        Assert.Equal(ErrorCode.Damaged, (await backup.RunAsync(CancellationToken.None)).Outcome);
    }

    [Theory]
    [InlineData("type-unlisted")]
    [InlineData("restore-unfinished")]
    public async Task An_incomplete_source_does_not_count_for_the_rpo_and_its_last_complete_copy_is_kept(string code)
    {
        var complete = await NightAsync(MySql.Finding(new(Severity.Warning, "mysql.other", "", "")));
        await NightAsync(MySql.Finding(new(Severity.Warning, $"mysql.{code}", "", "")));
        var (listing, now) = (await _fixture.ListAsync(), _fixture.Clock.GetUtcNow());

        var protection = ClusterProtection.Of(
            _fixture.Layout.Cluster,
            listing,
            [],
            new Objective(TimeSpan.FromHours(26), TimeSpan.FromHours(4)),
            now
        );
        var verdicts = RetentionRules.Evaluate(
            new RetentionPolicy(),
            [.. listing.Points.Select(PointFacts.Of)],
            [],
            now
        );

        Assert.Equal(complete.StartedAt, protection.OldestSource?.Since);
        Assert.Contains(new Verdict(complete.Id, true, "newest proven complete copy of mysql"), verdicts[complete.Id]);
    }

    [Fact]
    public async Task A_point_taken_during_a_restore_is_never_proven_or_latest_and_the_backup_stays_due()
    {
        var good = await NightAsync(MySql);
        var during = await NightAsync(MySql.Finding(new(Severity.Warning, "mysql.restore-unfinished", "cattle", "")));
        var listing = await _fixture.ListAsync();

        Assert.Equal(PointState.Verified, listing.Points[0].State);
        Assert.Equal(good.Id, ChosenPoint.Select("latest", listing, ["mysql"]).Point.Id);
        Assert.Equal(during.Id, ChosenPoint.Select("latest", listing, ["etcd"]).Point.Id);
        Assert.False(listing.HasPointSince(during.StartedAt, _fixture.Clock.GetUtcNow()));
    }

    public void Dispose() => _fixture.Dispose();

    private async Task<RecoveryPoint> NightAsync(ISource database)
    {
        _fixture.Clock.Advance(TimeSpan.FromDays(1));
        var point = await _fixture.PointAsync(Etcd, database);
        await _fixture.ProveAsync(point, ProofLevel.Proven, passed: true);
        return point;
    }
}
