using Dr.Catalogs;
using Dr.Proofs;
using Dr.Testing.Points;

namespace Dr.Core.Tests.Proofs;

public sealed class RereadPlanTests : IDisposable
{
    private const int Nights = 10;
    private readonly PointFixture _fixture = new();
    private readonly List<CatalogEntry> _points = [];

    private DateTimeOffset Now => _fixture.Clock.GetUtcNow();

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData(ProofLevel.Opened)]
    [InlineData(ProofLevel.Stored)]
    public async Task Every_point_of_a_growing_store_is_reread_on_schedule(ProofLevel level)
    {
        for (var night = 0; night < 4 * Nights; night++)
        {
            // why: points of very different sizes, and the largest one is old
            await AddAsync(night == 3 ? 400_000 : 2_000 + (1_000 * (night % 7)));

            foreach (var entry in RereadPlan.Tonight(_points, Nights, Now))
            {
                Read(entry, entry.Proofs.Count == 0 ? ProofLevel.Opened : level);
            }

            Assert.All(
                _points,
                entry => Assert.InRange(Now - RereadPlan.LastRead(entry), TimeSpan.Zero, TimeSpan.FromDays(Nights))
            );
            _fixture.Clock.Advance(TimeSpan.FromDays(1));
        }
    }

    [Fact]
    public async Task A_night_reads_its_share_and_not_the_whole_store()
    {
        for (var point = 0; point < 30; point++)
        {
            await AddAsync(10_000);
            _fixture.Clock.Advance(TimeSpan.FromDays(1));
        }

        var tonight = RereadPlan.Tonight(_points, Nights, Now);

        Assert.Equal(_points.MaxBy(entry => entry.Point.Id), tonight[0]);
        Assert.Equal(_points.Take(3), tonight.Skip(1).Take(3));
        Assert.InRange(tonight.Count, 4, 5);
    }

    [Fact]
    public async Task Hourly_points_do_not_cause_more_rereads_of_old_points_than_nightly_ones()
    {
        for (var night = 0; night < 20; night++)
        {
            await AddAsync(10_000);
            _fixture.Clock.Advance(TimeSpan.FromDays(1));
        }

        var old = 0;
        for (var hour = 0; hour < 18; hour++)
        {
            await AddAsync(10_000);
            var read = RereadPlan.Tonight(_points, Nights, Now);
            old += read.Count - 1;
            foreach (var entry in read)
            {
                Read(entry, ProofLevel.Opened);
            }

            _fixture.Clock.Advance(TimeSpan.FromHours(1));
        }

        // a tenth of 21 to 38 points, as in a night
        Assert.InRange(old, 2, 5);
    }

    [Fact]
    public async Task Without_new_points_the_newest_is_read_each_night_and_the_others_on_schedule()
    {
        for (var point = 0; point < 5; point++)
        {
            await AddAsync(10_000);
            _fixture.Clock.Advance(TimeSpan.FromDays(1));
        }

        var read = new HashSet<RecoveryPointId>();
        for (var night = 0; night < Nights; night++)
        {
            var tonight = RereadPlan.Tonight(_points, Nights, Now);
            Assert.Equal(_points[^1], tonight[0]);
            foreach (var entry in tonight)
            {
                read.Add(entry.Point.Id);
                Read(entry, ProofLevel.Opened);
            }

            _fixture.Clock.Advance(TimeSpan.FromDays(1));
        }

        Assert.Equal(_points.Count, read.Count);
    }

    [Fact]
    public void An_empty_store_has_nothing_to_read() => Assert.Empty(RereadPlan.Tonight([], Nights, Now));

    private async Task AddAsync(int size)
    {
        var bytes = new byte[size];
        _fixture.Random.Fill(bytes);
        var point = await _fixture.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", bytes)));
        _points.Add(new CatalogEntry(point, PointState.Stored, []));
    }

    private void Read(CatalogEntry entry, ProofLevel level)
    {
        var proof = new Proof
        {
            Id = entry.Point.Id,
            Cluster = _fixture.Layout.Cluster,
            ManifestDigest = entry.Point.ManifestDigest,
            Level = level,
            Passed = true,
            At = Now,
            By = entry.Point.Manifest.CreatedBy,
            Findings = [],
        };
        _points[_points.IndexOf(entry)] = entry with { Proofs = [.. entry.Proofs, proof] };
    }
}
