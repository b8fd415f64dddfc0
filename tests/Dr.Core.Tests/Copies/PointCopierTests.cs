using Dr.Catalogs;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Retention;
using Dr.Stores;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Copies;

public sealed class PointCopierTests : IDisposable
{
    private readonly CopyFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_copy_gets_every_object_once_and_keeps_what_the_primary_loses()
    {
        var (first, second) = (await _fixture.PointAsync(), await _fixture.PointAsync());
        await _fixture.Points.Holds().HoldAsync(first.Id, "an audit", "a test", Cancellation);

        Assert.Equal([second.Id, first.Id], (await _fixture.CopyAsync()).Points);
        await _fixture.ProveAsync(second, ProofLevel.Proven, passed: true);
        var again = await _fixture.CopyAsync();

        Assert.Equal((0, 0), (again.Points.Count, again.Bytes));
        var all = await CopyFixture.ContentsAsync(_fixture.Source);
        Assert.Equal(all, await CopyFixture.ContentsAsync(_fixture.Target));

        foreach (var key in await _fixture.Source.KeysAsync("", Cancellation))
        {
            await _fixture.Source.DeleteAsync(ObjectKey.Parse(key), Cancellation);
        }

        await _fixture.CopyAsync();
        Assert.Equal(all, await CopyFixture.ContentsAsync(_fixture.Target));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_run_that_stops_at_any_write_leaves_no_incomplete_point_and_the_next_completes_it(bool arrives)
    {
        // Three sealed objects, and a hold, a manifest and a proof with their signatures.
        for (var write = 1; write <= 9; write++)
        {
            using var fixture = new CopyFixture();
            var point = await fixture.PointAsync();
            await fixture.Points.Holds().HoldAsync(point.Id, "an audit", "a test", Cancellation);
            var script = new FaultScript();
            var fault = script.On(StoreVerb.Put, write);
            (arrives ? (Action)fault.LoseAnswer : () => fault.Fail())();

            await Assert.ThrowsAsync<StoreException>(() =>
                fixture.CopyAsync(new FaultyObjectStore(fixture.Target, script))
            );

            var listing = await fixture.Copied.ListAsync(Cancellation);
            Assert.Empty(listing.Findings);
            Assert.All(listing.Points, entry => Assert.Equal(0, entry.LostSize));
            Assert.True(
                listing.Points.Count == 0 || (await fixture.Copied.ReadHoldsAsync(Cancellation)).Contains(point.Id)
            );
            await fixture.CopyAsync();
            Assert.Equal(
                await CopyFixture.ContentsAsync(fixture.Source),
                await CopyFixture.ContentsAsync(fixture.Target)
            );
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_damaged_or_missing_artifact_is_not_copied_and_affects_no_other_point(bool isMissing)
    {
        var (intact, damaged) = (await _fixture.PointAsync(), await _fixture.PointAsync());
        var key = Artifact(_fixture.Points.Layout, damaged);
        await (
            isMissing ? _fixture.Source.DeleteAsync(key, Cancellation) : CopyFixture.FlipAsync(_fixture.Source, key)
        );

        var finding = Assert.Single((await _fixture.CopyAsync()).Findings);

        Assert.Equal(("copy.damaged", $"{damaged.Id}"), (finding.Code, finding.Subject));
        Assert.Equal([(intact.Id, PointState.Stored)], await _fixture.CopiedAsync());
        Assert.Null(await _fixture.Target.FindAsync(Artifact(_fixture.To, damaged), Cancellation));
    }

    [Fact]
    public async Task A_point_is_not_committed_over_an_object_that_differs_in_the_copy()
    {
        var point = await _fixture.PointAsync();
        _fixture.Target.Overwrite(Artifact(_fixture.To, point), [1]);

        Assert.Equal("copy.differs", Assert.Single((await _fixture.CopyAsync()).Findings).Code);
        Assert.Empty(await _fixture.CopiedAsync());
    }

    [Fact]
    public async Task An_artifact_that_the_copy_has_lost_is_copied_again()
    {
        var point = await _fixture.PointAsync();
        await _fixture.CopyAsync();
        await _fixture.Target.DeleteAsync(Artifact(_fixture.To, point), Cancellation);

        await _fixture.CopyAsync();

        Assert.Equal(
            await CopyFixture.ContentsAsync(_fixture.Source),
            await CopyFixture.ContentsAsync(_fixture.Target)
        );
    }

    [Fact]
    public async Task A_failed_proof_follows_the_point_unless_only_the_original_is_damaged()
    {
        var (bad, rotten) = (await _fixture.PointAsync(), await _fixture.PointAsync());
        await _fixture.CopyAsync();
        await CopyFixture.FlipAsync(_fixture.Source, Artifact(_fixture.Points.Layout, rotten));
        await _fixture.ProveAsync(bad, ProofLevel.Proven, passed: false);
        await _fixture.ProveAsync(rotten, ProofLevel.Opened, passed: false);

        await _fixture.CopyAsync();

        Assert.Equal([(rotten.Id, PointState.Stored), (bad.Id, PointState.Suspect)], await _fixture.CopiedAsync());
    }

    [Fact]
    public async Task A_later_proof_of_the_original_does_not_hide_that_the_copy_failed_a_check()
    {
        var point = await _fixture.PointAsync();
        await _fixture.CopyAsync();
        await _fixture.ProveAsync(point, ProofLevel.Opened, passed: false, inCopy: true);
        await _fixture.ProveAsync(point, ProofLevel.Opened, passed: true);

        Assert.Equal("copy.differs", Assert.Single((await _fixture.CopyAsync()).Findings).Code);
        Assert.Equal([(point.Id, PointState.Suspect)], await _fixture.CopiedAsync());
    }

    [Theory]
    [InlineData(ProofLevel.Stored, "--depth stored --record --store offsite`")]
    [InlineData(ProofLevel.Opened, "--depth opened --record --store offsite`")]
    [InlineData(ProofLevel.Proven, "`dr-service prove ")]
    public async Task The_hint_for_a_failed_check_in_the_copy_names_the_check_that_clears_it(
        ProofLevel level,
        string command
    )
    {
        var point = await _fixture.PointAsync();
        await _fixture.CopyAsync();
        await _fixture.ProveAsync(point, level, passed: false, inCopy: true);

        Assert.Contains(command, Assert.Single((await _fixture.CopyAsync()).Findings).Hint, StringComparison.Ordinal);

        await _fixture.ProveAsync(point, level, passed: true, inCopy: true);
        Assert.Empty((await _fixture.CopyAsync()).Findings);
    }

    [Fact]
    public async Task A_copy_with_a_shorter_retention_receives_each_point_once_and_keeps_held_ones()
    {
        _fixture.Policy = new RetentionPolicy
        {
            AtLeast = 1,
            Daily = 2,
            Weekly = 0,
            Monthly = 0,
            Yearly = 0,
        };
        var points = new List<RecoveryPointId>();
        for (var night = 0; night < 6; night++)
        {
            points.Add((await _fixture.PointAsync()).Id);
            Assert.Equal([points[^1]], (await _fixture.CopyAsync()).Points);
            await _fixture.PruneCopyAsync();
        }

        await _fixture.Points.Holds().HoldAsync(points[0], "an audit", "a test", Cancellation);
        Assert.Equal(3, (await _fixture.CopyAsync()).Expired);
        await _fixture.PruneCopyAsync();

        Assert.Equal([points[5], points[4], points[0]], (await _fixture.CopiedAsync()).Select(point => point.Item1));
    }

    [Fact]
    public async Task Shared_objects_stop_at_damage_and_the_control_plane_is_copied_without_them()
    {
        _fixture.Shared = [new NamedByDigest()];
        var point = await _fixture.PointAsync();
        await _fixture.ProveAsync(point, ProofLevel.Proven, passed: true);
        var keys = Enumerable.Range(0, 3).Select(number => $"{Digest.Of([(byte)number])}"[7..]).ToList();
        var stored = keys.Select((key, number) => ObjectKey.Parse($"dr/production/shared/{number}/{key}")).ToList();
        stored.ForEach(key => _fixture.Source.Overwrite(key, [(byte)stored.IndexOf(key)]));
        await CopyFixture.FlipAsync(_fixture.Source, stored[1]);

        Assert.Equal("copy.damaged", Assert.Single((await _fixture.CopyAsync()).Findings).Code);
        Assert.Single(await _fixture.Target.KeysAsync("far/away/production/shared/", Cancellation));
        Assert.Equal([(point.Id, PointState.Proven)], await _fixture.CopiedAsync());

        await CopyFixture.FlipAsync(_fixture.Source, stored[1]);
        await _fixture.CopyAsync();
        Assert.Equal(
            await CopyFixture.ContentsAsync(_fixture.Source),
            await CopyFixture.ContentsAsync(_fixture.Target)
        );
    }

    public void Dispose() => _fixture.Dispose();

    private static ObjectKey Artifact(StoreLayout layout, RecoveryPoint point) =>
        layout.InPoint(point.Id, point.Manifest.Artifacts[0].Key);

    private sealed class NamedByDigest : ISharedObjects
    {
        public string Source => "shared";

        public Task<IReadOnlyList<ObjectKey>> ListInUseAsync(
            IObjectReader store,
            StoreLayout layout,
            CancellationToken cancellationToken
        ) => Task.FromResult<IReadOnlyList<ObjectKey>>([]);

        public ILookup<string, string> ApplicationsOf(Manifest manifest) =>
            Array.Empty<string>().ToLookup(name => name);

        public IEnumerable<ObjectKey> KeysOf(StoreLayout layout, Manifest manifest) => [];

        public Task<IReadOnlyList<ObjectKey>> ReferencesAsync(
            IObjectReader store,
            StoreLayout layout,
            ObjectKey key,
            CancellationToken cancellationToken
        ) => Task.FromResult<IReadOnlyList<ObjectKey>>([]);

        public Task<SharedStatus> FindMissingAsync(
            IObjectReader store,
            StoreLayout layout,
            IReadOnlyList<RecoveryPoint> points,
            CancellationToken cancellationToken
        ) => Task.FromResult(SharedStatus.None);

        public async Task<IReadOnlyList<SharedObject>> ListAsync(
            IObjectReader store,
            StoreLayout layout,
            CancellationToken cancellationToken
        ) =>
            [
                .. (await store.KeysAsync($"{layout.Prefix}/production/shared/", cancellationToken)).Select(
                    key => new SharedObject(ObjectKey.Parse(key), Digest.FromHash(Convert.FromHexString(key[^64..])))
                ),
            ];
    }
}
