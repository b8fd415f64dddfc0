using System.Text;
using System.Text.Json.Nodes;
using Dr.Capture;
using Dr.Core.Tests.Pipelines;
using Dr.Errors;
using Dr.Findings;
using Dr.Json;
using Dr.Opening;
using Dr.Proofs;
using Dr.Stores;
using Dr.Testing.Points;
using Dr.Testing.Stores;
using Dr.Verification;

namespace Dr.Core.Tests.Capture;

public sealed class BackupRunTests : IDisposable
{
    private readonly InMemoryObjectStore _store = new();
    private readonly PointFixture _fixture;

    public BackupRunTests() => _fixture = new PointFixture(_store);

    private static BytesSource Source =>
        new("etcd", ("etcd/snapshot.db", Samples.Bytes(100_000)), ("etcd/more", [1, 2]));

    [Fact]
    public async Task A_backup_makes_a_point_that_the_catalog_lists_and_the_verifier_passes()
    {
        var point = await _fixture.PointAsync(Source);

        var listing = await _fixture.Catalog.ListAsync(CancellationToken.None);
        var entry = Assert.Single(listing.Points);
        Assert.Equal(point.Id, entry.Point.Id);
        Assert.Equal(PointState.Stored, entry.State);
        Assert.Equal(ProofLevel.Stored, Assert.Single(entry.Proofs).Level);
        Assert.Equal(42, (int?)point.Manifest.Sources["etcd"]?["revision"]);
        Assert.True((await _fixture.VerifyAsync(point, VerificationDepth.Opened)).Passed);
    }

    [Fact]
    public async Task A_point_with_warnings_is_marked_as_degraded()
    {
        var warning = new Finding(Severity.Warning, "etcd.member-down", "etcd-5", "does not answer");

        var report = await _fixture.Backup(Source.Finding(warning)).RunAsync(CancellationToken.None);

        Assert.True(report.Degraded);
        Assert.Equal(warning, Assert.Single(report.Findings));
    }

    [Fact]
    public async Task Artifacts_that_are_sealed_at_the_same_time_are_listed_in_their_order()
    {
        var artifacts = Enumerable.Range(0, 20).Select(n => ($"mysql/{n:00}", Samples.Bytes((20 - n) * 10_000)));

        var point = await _fixture.PointAsync(new BytesSource("mysql", [.. artifacts]) { Parallelism = 4 });

        Assert.Equal(
            Enumerable.Range(0, 20).Select(n => $"mysql/{n:00}"),
            point.Manifest.Artifacts.Select(artifact => $"{artifact.Name}")
        );
        Assert.True((await _fixture.VerifyAsync(point, VerificationDepth.Opened)).Passed);
    }

    [Fact]
    public async Task Sealed_facts_of_a_source_are_in_the_contents_and_not_in_the_manifest()
    {
        var secret = new JsonObject { ["table"] = "salaries" };

        var point = await _fixture.PointAsync(new BytesSource("mysql", ("mysql/a", [1])) { SealedFacts = secret });

        var contents = await new PointReader(_store, _fixture.Layout, [_fixture.Identity]).ReadContentsAsync(
            point,
            CancellationToken.None
        );
        Assert.Equal("salaries", (string?)contents.Sources?["mysql"]?["table"]);
        Assert.DoesNotContain(
            "salaries",
            Encoding.UTF8.GetString(DrJson.ToBytes(point.Manifest)),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_clock_that_went_back_does_not_make_an_older_point_the_latest()
    {
        var before = await _fixture.PointAsync(Source);
        using var later = new PointFixture(_store) { Recent = [before] };
        later.Clock.AdjustTime(_fixture.Clock.GetUtcNow() - TimeSpan.FromHours(1));

        var report = await later.Backup(Source).RunAsync(CancellationToken.None);

        Assert.True(report.Id > before.Id);
        Assert.Equal("clock.behind", Assert.Single(report.Findings).Code);
        Assert.True(report.Degraded);
    }

    [Fact]
    public async Task A_clock_that_was_once_a_year_ahead_is_reported_for_a_few_nights_and_not_for_a_year()
    {
        var now = _fixture.Clock.GetUtcNow();
        _fixture.Clock.AdjustTime(now.AddYears(1));
        var newest = await _fixture.PointAsync(Source);
        _fixture.Clock.AdjustTime(now);
        var reported = new List<bool>();
        for (var night = 1; night <= 7; night++)
        {
            _fixture.Clock.Advance(TimeSpan.FromDays(1));
            var since = _fixture.Clock.GetUtcNow() - Shrinkage.Memory;
            _fixture.Recent = await _fixture.Catalog.ReadRecentAsync(since, CancellationToken.None);
            var next = await _fixture.PointAsync(Source);
            Assert.True(next.Id > newest.Id);
            reported.Add(next.IsDegraded);
            newest = next;
        }

        Assert.Equal([true, true, true, true, false, false, false], reported);
        Assert.Equal(3, _fixture.Recent.Count);
    }

    [Theory]
    [InlineData(1000, 499, true)]
    [InlineData(1000, 500, false)]
    [InlineData(99, 1, false)]
    [InlineData(99, 0, true)]
    public async Task A_source_that_shrank_sharply_is_still_reported_by_the_next_backup(
        long before,
        long now,
        bool isReported
    )
    {
        var whole = await _fixture.PointAsync(Rows(before));
        _fixture.Clock.Advance(TimeSpan.FromDays(1));
        // why: a reported finding must not be resolved by the next backup
        _fixture.Recent = [await _fixture.PointAsync(Rows(now)), whole];
        _fixture.Clock.Advance(TimeSpan.FromDays(1));

        var report = await _fixture.Backup(Rows(now)).RunAsync(CancellationToken.None);

        Assert.Equal(isReported ? ["point.shrunk"] : [], report.Findings.Select(finding => finding.Code));
        Assert.Equal(isReported, report.Degraded);

        static BytesSource Rows(long rows) =>
            new("mysql", ("mysql/a", [1])) { Facts = new JsonObject { ["rows"] = rows } };
    }

    [Fact]
    public async Task A_source_that_was_removed_from_the_backup_is_reported()
    {
        var whole = await _fixture.PointAsync(Source, new BytesSource("mysql", ("mysql/a", [1])));
        _fixture.Clock.Advance(TimeSpan.FromDays(1));
        _fixture.Recent = [await _fixture.PointAsync(Source), whole];

        var report = await _fixture.Backup(Source).RunAsync(CancellationToken.None);

        var finding = Assert.Single(report.Findings);
        Assert.Equal(("point.shrunk", "mysql"), (finding.Code, finding.Subject));
        Assert.Contains($"{whole.Id}", finding.Message, StringComparison.Ordinal);
    }

    /// <summary>The store fails at each call of a backup in turn. There is no point or a complete one, and the next run works.</summary>
    [Theory]
    [InlineData(StoreVerb.Put, false)]
    [InlineData(StoreVerb.Put, true)]
    [InlineData(StoreVerb.Open, false)]
    [InlineData(StoreVerb.List, false)]
    public async Task A_store_failure_at_any_call_leaves_no_point_or_a_complete_one(StoreVerb verb, bool afterDone)
    {
        var failures = 0;
        for (var nth = 1; ; nth++)
        {
            var store = new InMemoryObjectStore();
            var script = new FaultScript();
            var fault = script.On(verb, nth);
            if (afterDone)
            {
                fault.LoseAnswer();
            }
            else
            {
                fault.Fail();
            }

            using var fixture = new PointFixture(store);
            var failure = await Record.ExceptionAsync(() =>
                fixture.Backup(new FaultyObjectStore(store, script), Source).RunAsync(CancellationToken.None)
            );
            if (failure is null)
            {
                break;
            }

            failures++;
            Assert.IsType<StoreException>(failure);
            await AssertNoneOrWholeAsync(fixture);
            fixture.Clock.Advance(TimeSpan.FromMinutes(6));
            var next = await fixture.PointAsync(Source);
            Assert.True((await fixture.VerifyAsync(next, VerificationDepth.Opened)).Passed);
        }

        Assert.True(failures >= 1, "the fault never struck");
    }

    [Fact]
    public async Task A_store_that_corrupts_written_bytes_is_detected_before_the_commit()
    {
        var failure = await Assert.ThrowsAsync<IntegrityException>(() =>
            _fixture.Backup(new LyingStore(_store), Source).RunAsync(CancellationToken.None)
        );

        Assert.Contains("differs from what was", failure.Message, StringComparison.Ordinal);
        Assert.Empty((await _fixture.Catalog.ListAsync(CancellationToken.None)).Points);
    }

    public void Dispose() => _fixture.Dispose();

    private static async Task AssertNoneOrWholeAsync(PointFixture fixture)
    {
        var listing = await fixture.Catalog.ListAsync(CancellationToken.None);
        Assert.Empty(listing.Findings);
        foreach (var entry in listing.Points)
        {
            Assert.True((await fixture.VerifyAsync(entry.Point, VerificationDepth.Opened)).Passed);
        }
    }

    /// <summary>Flips one bit of each written object, like a bad disk behind a store.</summary>
    private sealed class LyingStore(InMemoryObjectStore inner) : IObjectStore
    {
        public string Description => inner.Description;

        public StoreCapabilities Capabilities => inner.Capabilities;

        public async Task PutAsync(ObjectKey key, Stream content, CancellationToken cancellationToken)
        {
            using var copy = new MemoryStream();
            await content.CopyToAsync(copy, cancellationToken);
            var bytes = copy.ToArray();
            bytes[^1] ^= key.ToString().EndsWith(StoreLayout.SealedSuffix, StringComparison.Ordinal)
                ? (byte)1
                : (byte)0;
            await inner.PutAsync(key, new MemoryStream(bytes), cancellationToken);
        }

        public Task DeleteAsync(ObjectKey key, CancellationToken cancellationToken) =>
            inner.DeleteAsync(key, cancellationToken);

        public Task<Stream> OpenAsync(ObjectKey key, long offset, long? count, CancellationToken cancellationToken) =>
            inner.OpenAsync(key, offset, count, cancellationToken);

        public Task<ObjectEntry?> FindAsync(ObjectKey key, CancellationToken cancellationToken) =>
            inner.FindAsync(key, cancellationToken);

        public IAsyncEnumerable<ObjectEntry> ListAsync(string prefix, CancellationToken cancellationToken) =>
            inner.ListAsync(prefix, cancellationToken);
    }
}
