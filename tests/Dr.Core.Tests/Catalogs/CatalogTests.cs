using System.Runtime.CompilerServices;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Json;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Signing;
using Dr.Stores;
using Dr.Testing.Points;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Catalogs;

/// <summary>Which points exist, and how far they are trusted.</summary>
public sealed class CatalogTests : IDisposable
{
    private readonly PointFixture _fixture = new();

    private InMemoryObjectStore Store => (InMemoryObjectStore)_fixture.Store;

    [Fact]
    public async Task Latest_is_the_newest_and_an_unfinished_capture_is_not_a_point()
    {
        var older = await _fixture.NextAsync();
        var newer = await _fixture.NextAsync();
        var dead = RecoveryPointId.Parse("20300101T000000Z-abcdef");
        Store.Overwrite(_fixture.Layout.InPoint(dead, "etcd/snapshot.db.zst.age"), [1]);
        Store.Overwrite(_fixture.Layout.InPoint(dead, "manifest.json.sig"), [1]);

        var listing = await _fixture.ListAsync();

        Assert.Equal([newer.Id, older.Id], listing.Points.Select(entry => entry.Point.Id));
        Assert.Equal(dead, Assert.Single(listing.Unfinished));
        Assert.Equal(newer.Id, PointSelector.Select("latest", listing).Point.Id);
        Assert.Equal(older.Id, PointSelector.Select(older.Id.ToString(), listing).Point.Id);
    }

    [Fact]
    public async Task Latest_skips_an_untrusted_manifest_and_the_listing_reports_it()
    {
        var good = await _fixture.NextAsync();
        var bad = await _fixture.NextAsync();
        _fixture.Damage(bad);

        var listing = await _fixture.ListAsync();

        Assert.Equal(good.Id, PointSelector.Select("latest", listing).Point.Id);
        var finding = Assert.Single(listing.Findings);
        Assert.Equal((Severity.Critical, bad.Id.ToString()), (finding.Severity, finding.Subject));
        Assert.Throws<IntegrityException>(() => PointSelector.Select(bad.Id.ToString(), listing));
    }

    [Fact]
    public async Task A_point_signed_by_another_key_is_not_trusted()
    {
        var point = await _fixture.NextAsync();
        using var stranger = SigningKey.New(_fixture.Random);

        var catalog = new Catalog(Store, _fixture.Layout, [stranger.Public]);

        Assert.Empty((await catalog.ListAsync(CancellationToken.None)).Points);
        await Assert.ThrowsAsync<IntegrityException>(() => catalog.OpenAsync(point.Id, CancellationToken.None));
    }

    [Fact]
    public async Task Without_a_trusted_key_nothing_is_trusted()
    {
        await _fixture.NextAsync();
        var catalog = new Catalog(Store, _fixture.Layout, []);
        await Assert.ThrowsAsync<KeyException>(() => catalog.ListAsync(CancellationToken.None));
    }

    [Theory]
    [InlineData("20200101T000000Z-abcdef", ErrorCode.NoSuchPoint)]
    [InlineData("latest-proven", ErrorCode.NoSuchPoint)]
    [InlineData("yesterday", ErrorCode.Usage)]
    public async Task A_missing_point_is_reported_as_not_found(string text, ErrorCode code)
    {
        await _fixture.NextAsync();
        var listing = await _fixture.ListAsync();

        var refused = Assert.Throws<DrException>(() => PointSelector.Select(text, listing));

        Assert.Equal(code, refused.Code);
        Assert.NotEmpty(refused.Hint);
    }

    [Fact]
    public async Task A_point_removed_while_the_catalog_is_read_is_gone_and_not_damaged()
    {
        var point = await _fixture.NextAsync();
        var (script, gate) = (new FaultScript(), new TaskCompletionSource());
        script.On(StoreVerb.Open, about: StoreLayout.ManifestName).HoldUntil(gate.Task);

        var listing = _fixture.CatalogWith(script).ListAsync(CancellationToken.None);
        script.AssertAllExercised();
        await Store.DeleteAsync(_fixture.Layout.Manifest(point.Id), CancellationToken.None);
        gate.SetResult();

        Assert.Equal((0, 0), ((await listing).Points.Count, (await listing).Findings.Count));
    }

    [Fact]
    public async Task Proofs_raise_the_state_and_a_newer_failed_one_makes_the_point_suspect()
    {
        var point = await _fixture.NextAsync();
        await _fixture.ProveAsync(point, ProofLevel.Opened, true);
        Assert.Equal(PointState.Verified, await StateAsync());
        await _fixture.ProveAsync(point, ProofLevel.Proven, true);
        Assert.Equal(PointState.Proven, await StateAsync());
        await _fixture.ProveAsync(point, ProofLevel.Stored, false);
        Assert.Equal(PointState.Suspect, await StateAsync());
    }

    [Fact]
    public async Task A_proven_point_with_missing_bytes_is_skipped_and_an_intact_one_needs_no_further_request()
    {
        var (old, newest) = (await _fixture.NextAsync(), await _fixture.NextAsync());
        await _fixture.ProveAsync(old, ProofLevel.Proven, true);
        await _fixture.ProveAsync(newest, ProofLevel.Proven, true);
        var script = new FaultScript();
        // why: this point must not be listed on its own, so the fault must never trigger
        script.On(StoreVerb.List, about: $"{old.Id}").Fail();
        var catalog = _fixture.CatalogWith(script);
        var whole = await catalog.ListAsync(CancellationToken.None);

        await Store.DeleteAsync(
            _fixture.Layout.InPoint(newest.Id, newest.Manifest.Artifacts[0].Key),
            CancellationToken.None
        );
        var torn = await catalog.ListAsync(CancellationToken.None);

        Assert.Equal(newest.Id, PointSelector.Select("latest-proven", whole).Point.Id);
        Assert.Equal(old.Id, PointSelector.Select("latest-proven", torn).Point.Id);
        var refused = Assert.Throws<IntegrityException>(() => PointSelector.SelectForRestore("latest", torn));
        Assert.Contains("are not in the store", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_forged_or_moved_proof_is_ignored()
    {
        var point = await _fixture.NextAsync();
        var other = await _fixture.NextAsync();
        await _fixture.ProveAsync(other, ProofLevel.Proven, true);
        await foreach (var entry in Store.ListAsync(_fixture.Layout.ProofsPrefix + other.Id, CancellationToken.None))
        {
            var moved = entry
                .Key.ToString()
                .Replace(other.Id.ToString(), point.Id.ToString(), StringComparison.Ordinal);
            var content = new MemoryStream();
            await (await Store.OpenAsync(entry.Key, 0, null, CancellationToken.None)).CopyToAsync(content);
            Store.Overwrite(ObjectKey.Parse(moved), content.ToArray());
        }

        var states = (await _fixture.ListAsync()).Points.ToDictionary(entry => entry.Point.Id, entry => entry.State);
        Assert.Equal(PointState.Proven, states[other.Id]);
        Assert.Equal(PointState.Stored, states[point.Id]);
    }

    [Theory]
    [InlineData("\"version\": \"1.0\"", "\"version\": \"1.7\", \"novelty\": { \"a\": 1 }", true)]
    [InlineData("\"version\": \"1.0\"", "\"version\": \"2.0\"", false)]
    public async Task An_unknown_field_is_ignored_and_an_unknown_major_refused(string from, string to, bool readable)
    {
        var point = await _fixture.NextAsync();
        var text = System.Text.Encoding.UTF8.GetString(DrJson.ToBytes(point.Manifest));
        var changed = System.Text.Encoding.UTF8.GetBytes(text.Replace(from, to, StringComparison.Ordinal));

        var parse = () => Manifest.Parse(changed, "manifest");

        if (readable)
        {
            Assert.Equal(point.Id, parse().Id);
        }
        else
        {
            Assert.Contains("2.0", Assert.Throws<DrException>(parse).Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_check_by_a_clock_that_was_a_year_ahead_hides_no_later_failure()
    {
        var point = await _fixture.NextAsync();
        await _fixture.ProveAsync(point, ProofLevel.Proven, passed: true, _fixture.Clock.GetUtcNow().AddYears(1));
        _fixture.Clock.Advance(TimeSpan.FromDays(1));
        await _fixture.ProveAsync(point, ProofLevel.Proven, passed: false);

        Assert.Equal(PointState.Suspect, await StateAsync());
    }

    [Fact]
    public async Task A_point_still_returns_its_full_manifest_after_garbage_collection()
    {
        var signed = DrJson.ToBytes((await _fixture.NextAsync()).Manifest);
        var (point, manifest) = Remember(signed);

        GC.Collect();

        Assert.False(manifest.IsAlive);
        Assert.Equal(signed, DrJson.ToBytes(point.Manifest));
    }

    [Fact]
    public async Task Values_shared_by_a_point_and_its_proofs_are_kept_in_memory_once()
    {
        await _fixture.ProveAsync(await _fixture.NextAsync(), ProofLevel.Opened, passed: true);

        var entry = Assert.Single((await _fixture.ListAsync()).Points);

        Assert.Equal(2, entry.Proofs.Count);
        Assert.All(entry.Proofs, proof => Assert.Same(entry.Point.Id.ToString(), proof.Id.ToString()));
        Assert.Same(entry.Proofs[0].By, entry.Proofs[1].By);
        Assert.Same(_fixture.Layout.Cluster.ToString(), entry.Point.Cluster.ToString());
    }

    [Fact]
    public async Task An_unchanged_document_that_is_read_again_is_not_kept_in_memory_twice()
    {
        var noticed = new Finding(Severity.Notice, "etcd.alarm", "etcd-1", "there was an alarm");
        await _fixture.ProveAsync(await _fixture.NextAsync(), ProofLevel.Opened, passed: true, findings: [noticed]);
        var (kept, reconnect) = (_fixture.Catalog, _fixture.Catalog);
        var before = await kept.ListAsync(CancellationToken.None);
        await reconnect.ListAsync(CancellationToken.None);

        kept.Adopt(reconnect);

        var after = await kept.ListAsync(CancellationToken.None);
        Assert.Same(Assert.Single(before.Points), Assert.Single(after.Points));
    }

    public void Dispose() => _fixture.Dispose();

    // why: in a separate method, nothing else references the manifest
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static (RecoveryPoint Point, WeakReference Manifest) Remember(byte[] signed)
    {
        var manifest = Manifest.Parse(signed, "manifest");
        return (new RecoveryPoint(manifest, signed), new WeakReference(manifest));
    }

    private async Task<PointState> StateAsync() => Assert.Single((await _fixture.ListAsync()).Points).State;
}
