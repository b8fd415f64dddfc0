using Dr.Capture;
using Dr.Catalogs;
using Dr.Core.Tests.Catalogs;
using Dr.Core.Tests.Retention;
using Dr.Errors;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Retention;
using Dr.Schedules;
using Dr.Stores;
using Dr.Testing.Points;
using Dr.Testing.Stores;
using Dr.Verification;

namespace Dr.Core.Tests.Schedules;

/// <summary>A cluster whose due jobs really run, with the code that the service calls, in an in-memory store.</summary>
/// <remarks>Two things are faked: the data from etcd, and the result of a restore into servers.</remarks>
internal sealed class UnattendedCluster : IDisposable
{
    private static readonly TimeSpan s_surelyDead = TimeSpan.FromDays(2);
    private static readonly DueJob s_nothing = new(null, null, null);
    private readonly PointFixture _fixture = new();
    private readonly SortedDictionary<RecoveryPointId, PointFacts> _made = [];
    private readonly Random _random;
    private readonly IObjectStore _store;
    private readonly Catalog _catalog;
    private DateTimeOffset? _reportedSince;

    public UnattendedCluster(Random random)
    {
        _random = random;
        _store = new FaultyObjectStore(_fixture.Store, Faults);
        // why: the service keeps one too, and reads no document twice
        _catalog = _fixture.CatalogWith(Faults);
    }

    public FaultScript Faults { get; } = new();

    public RetentionPolicy Retention { get; set; } = new();

    /// <summary>When a prune last postponed removals because more points were due than new ones displace. Null if never.</summary>
    public DateTimeOffset? PostponedAt { get; private set; }

    /// <summary>Every point that was ever listed, as it was seen last; oldest first.</summary>
    public IReadOnlyCollection<PointFacts> Made => _made.Values;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private static BytesSource Etcd => new("etcd", ("etcd/snapshot.db", [1, 2, 3]));

    public void Dispose() => _fixture.Dispose();

    /// <summary>Runs due jobs until none is left or one fails. The next poll retries it.</summary>
    /// <param name="last">The last scheduled backup time.</param>
    public async Task InspectAsync(DateTimeOffset now, DateTimeOffset last)
    {
        _fixture.Clock.SetUtcNow(now);
        try
        {
            while (await DoNextAsync(last))
            {
                _fixture.Clock.Advance(TimeSpan.FromMinutes(10));
            }
        }
        catch (DrException exception) when (exception is StoreException or SourceUnavailableException)
        {
            // The next poll finds the same job due.
        }
    }

    /// <summary>The store is unavailable: every attempt fails and changes nothing.</summary>
    public async Task FailCheckAsync(DateTimeOffset now)
    {
        _fixture.Clock.SetUtcNow(now);
        var before = await _fixture.Store.KeysAsync("", Cancellation);
        foreach (var attempt in new Func<Task>[] { ListAsync, () => BackUpAsync(Etcd), () => PruneAsync(_store) })
        {
            Faults.On(StoreVerb.List).Fail();
            await Assert.ThrowsAsync<StoreException>(attempt);
        }

        Assert.Equal(before, await _fixture.Store.KeysAsync("", Cancellation));
    }

    private async Task<bool> DoNextAsync(DateTimeOffset last)
    {
        var listing = await ListAsync();
        var due = DueJob.Of(listing, SchedulePolicy.Default, last, null, _fixture.Clock.GetUtcNow());
        if (due.Backup is not null)
        {
            await BackUpWithLuckAsync();
        }
        else if (due.Verification is not null)
        {
            await VerifyAsync(listing.Points[0].Point);
        }
        else if (due.Proof is not null)
        {
            await ProveAsync(listing.Points[0].Point);
        }

        return due != s_nothing;
    }

    private async Task<CatalogListing> ListAsync()
    {
        var listing = await _catalog.ListAsync(Cancellation);
        Assert.Empty(listing.Findings);
        foreach (var entry in listing.Points)
        {
            _made[entry.Point.Id] = new PointFacts(entry.Point.Id, entry.Point.StartedAt, entry.State);
        }

        return listing;
    }

    /// <summary>One time in eight the cluster does not respond. One time in eight a put is cut off or its response is lost.</summary>
    private Task BackUpWithLuckAsync()
    {
        var luck = _random.Next(16);
        if (luck is 2 or 3)
        {
            // the lease, the snapshot, the contents; manifest and first proof, each after its signature
            var put = Faults.On(StoreVerb.Put, 1 + _random.Next(7));
            if (luck == 2)
            {
                put.CutAfter(20);
            }
            else
            {
                put.LoseAnswer();
            }
        }

        ISource source = luck < 2 ? new SilentSource() : Etcd;
        return BackUpAsync(source);
    }

    private Task BackUpAsync(ISource source) => _fixture.Backup(_store, source).RunAsync(Cancellation);

    /// <summary>One snapshot in sixteen has been corrupted since it was sealed.</summary>
    private async Task VerifyAsync(RecoveryPoint point)
    {
        var isRotten = _random.Next(16) == 0;
        if (isRotten)
        {
            var key = _fixture.Layout.InPoint(point.Id, point.Manifest.Artifacts[0].Key);
            var bytes = await _fixture.Store.ReadAsync($"{key}", Cancellation);
            bytes[^1] ^= 1;
            ((InMemoryObjectStore)_fixture.Store).Overwrite(key, bytes);
        }

        var report = await _fixture.VerifyAsync(point, VerificationDepth.Opened);
        Assert.Equal(!isRotten, report.Passed);
        await _fixture.ProveAsync(point, ProofLevel.Opened, report.Passed);
    }

    /// <summary>One restore in sixteen differs from what was captured. One prune in sixteen is killed at a delete.</summary>
    private async Task ProveAsync(RecoveryPoint point)
    {
        var isEqual = _random.Next(16) > 0;
        await _fixture.ProveAsync(point, ProofLevel.Proven, isEqual);
        if (isEqual)
        {
            var isKilled = _random.Next(16) == 0;
            await PruneAsync(isKilled ? new MortalObjectStore(_store, _random.Next(10)) : _store);
        }
    }

    private async Task PruneAsync(IObjectStore store)
    {
        var pruner = new Pruner(store, _catalog, Retention, _fixture.Leases(store), _fixture.Clock, _fixture.Silent);
        var report = await pruner.RunAsync(MostNow, Cancellation);
        Assert.Empty(report.Findings);
        Assert.InRange(report.Removed.Count, 0, 7);
        if (report.Postponed > 0)
        {
            PostponedAt = _fixture.Clock.GetUtcNow();
            return;
        }

        var listing = await ListAsync();
        var all = _made.Values.Select(point => new Noted(DateOnly.FromDateTime(point.StartedAt.UtcDateTime), point));
        Assert.Equal(CalendarCount.Of([.. all], Retention), listing.Points.Select(entry => entry.Point.Id).Reverse());
        // leftovers of dead captures and killed prunes
        Assert.DoesNotContain(listing.Unfinished, id => _fixture.Clock.GetUtcNow() - id.Time > s_surelyDead);
    }

    /// <summary>As the service does it, see <see cref="PruneLimit"/>.</summary>
    private int MostNow(PrunePlan plan)
    {
        _reportedSince = PruneLimit.IsExceeded(plan, last: null) ? _reportedSince ?? plan.At : null;
        return PruneLimit.Now(plan, last: null, _reportedSince);
    }

    private sealed class SilentSource : ISource
    {
        public string Name => "etcd";

        public Task<ICapture> BeginAsync(CancellationToken cancellationToken) =>
            Task.FromException<ICapture>(new SourceUnavailableException("no member answers", "this is a test"));
    }
}
