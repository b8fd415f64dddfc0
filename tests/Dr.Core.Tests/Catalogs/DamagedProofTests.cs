using Dr.Catalogs;
using Dr.Errors;
using Dr.Proofs;
using Dr.Signing;
using Dr.Stores;
using Dr.Testing.Points;

namespace Dr.Core.Tests.Catalogs;

public sealed class DamagedProofTests : IDisposable
{
    private readonly PointFixture _fixture = new();

    [Theory]
    [InlineData("garbled")]
    [InlineData("deleted")]
    [InlineData("signature garbled")]
    [InlineData("signature deleted")]
    public async Task A_failed_proof_that_is_damaged_keeps_the_point_suspect_until_the_check_is_repeated(string damage)
    {
        var point = await _fixture.NextAsync();
        await _fixture.ProveAsync(point, ProofLevel.Proven, passed: true);
        await _fixture.ProveAsync(point, ProofLevel.Opened, passed: false);
        var key = _fixture.Layout.Proof(point.Id, _fixture.Clock.GetUtcNow(), "opened");
        key = damage.StartsWith("signature", StringComparison.Ordinal) ? StoreLayout.SignatureOf(key) : key;
        await _fixture.Store.DeleteAsync(key, CancellationToken.None);
        if (damage.EndsWith("garbled", StringComparison.Ordinal))
        {
            await _fixture.Store.PutAsync(key, new MemoryStream([1, 2, 3]), CancellationToken.None);
        }

        var listing = await _fixture.ListAsync();
        await _fixture.ProveAsync(point, ProofLevel.Opened, passed: true);

        Assert.Equal(PointState.Suspect, listing.Points[0].State);
        Assert.Equal("point.proof-damaged", Assert.Single(listing.Findings).Code);
        Assert.Equal(PointState.Proven, (await _fixture.ListAsync()).Points[0].State);
        Assert.Equal(
            "point.proof-damaged",
            Assert.Single(await _fixture.Catalog.CheckProofsAsync(point, CancellationToken.None)).Code
        );
    }

    [Fact]
    public async Task A_proof_that_is_being_written_is_not_taken_for_a_lost_one()
    {
        var point = await _fixture.NextAsync();
        await _fixture.ProveAsync(point, ProofLevel.Proven, passed: true);
        var (store, none) = (_fixture.Store, CancellationToken.None);
        var key = _fixture.Layout.Proof(point.Id, _fixture.Clock.GetUtcNow(), "proven");
        var content = await SignedDocuments.ReadAsync(store, key, _fixture.Catalog.Trusted, none);
        await store.DeleteAsync(key, none);
        var listed = await store
            .ListAsync(_fixture.Layout.ProofsPrefix, none)
            .Select(entry => entry with { ModifiedAt = TimeProvider.System.GetUtcNow() })
            .ToListAsync(none);

        var reading = new ProofLog(_fixture.Layout, _fixture.Catalog.Trusted).ReadAsync(store, point, listed, none);
        await Task.Delay(TimeSpan.FromMilliseconds(300), TimeProvider.System, none);
        await store.PutAsync(key, new MemoryStream(content), none);

        var (proofs, damaged, _) = await reading;
        Assert.Empty(damaged);
        Assert.Equal(PointState.Proven, PointStates.Of(proofs));
    }

    [Fact]
    public async Task A_passed_proof_of_an_untrusted_key_is_reported_and_changes_nothing()
    {
        var point = await _fixture.NextAsync();
        using var stranger = SigningKey.New(_fixture.Random);
        var proof = (await _fixture.ListAsync()).Points[0].Proofs[0] with { Level = ProofLevel.Proven };
        await new ProofLog(_fixture.Layout, []).AppendAsync(_fixture.Store, proof, stranger, CancellationToken.None);

        Assert.Equal(PointState.Stored, (await _fixture.ListAsync()).Points[0].State);
        Assert.True(Assert.Single(await _fixture.Catalog.CheckProofsAsync(point, CancellationToken.None)).IsDegrading);
    }

    [Fact]
    public async Task A_lost_manifest_is_damage_and_latest_does_not_silently_mean_an_older_point()
    {
        await _fixture.NextAsync();
        var lost = await _fixture.NextAsync();
        await _fixture.Store.DeleteAsync(_fixture.Layout.Manifest(lost.Id), CancellationToken.None);

        var listing = await _fixture.ListAsync();

        Assert.Empty(listing.Unfinished);
        Assert.Equal(
            ("point.manifest-lost", $"{lost.Id}"),
            Assert.Single(listing.Findings.Select(f => (f.Code, f.Subject)))
        );
        Assert.Throws<IntegrityException>(() => PointSelector.SelectForRestore(PointSelector.Latest, listing));
    }

    public void Dispose() => _fixture.Dispose();
}
