using Dr.Capture;
using Dr.Catalogs;
using Dr.Leases;
using Dr.Manifests;
using Dr.Pipelines.Age;
using Dr.Randomness;
using Dr.Retention;
using Dr.Runs;
using Dr.Signing;
using Dr.Stores;
using Dr.Testing.Stores;
using Dr.Verification;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Testing.Points;

/// <summary>Creates, lists and verifies points of one cluster in a given store, with its own keys.</summary>
public sealed class PointFixture : IDisposable
{
    private static readonly CreatedBy s_createdBy = new("dr-test", "0", "test");

    public PointFixture(IObjectStore store) => Store = store;

    /// <summary>Uses an in-memory store with this fixture's clock.</summary>
    public PointFixture() => Store = new InMemoryObjectStore(Clock);

    public IObjectStore Store { get; }

    public StoreLayout Layout { get; } = new("dr", ClusterName.Parse("production"));

    public IRandomSource Random { get; } = new SystemRandomSource();

    public FakeTimeProvider Clock { get; } = new(new DateTimeOffset(2026, 11, 22, 2, 0, 0, TimeSpan.Zero));

    public SigningKey SigningKey { get; } = SigningKey.New(new SystemRandomSource());

    /// <summary>The identity that decrypts points created from now on.</summary>
    public Identity Identity { get; set; } = Identity.New(new SystemRandomSource());

    /// <summary>Additional recipients of those points.</summary>
    public IReadOnlyList<Recipient> Others { get; set; } = [];

    public IReadOnlyList<RecoveryPoint> Recent { get; set; } = [];

    public IReadOnlyList<string> Accepted { get; set; } = [];

    /// <summary>The sources that an earlier attempt missed.</summary>
    public IReadOnlyList<string> Retried { get; set; } = [];

    public IProgress<RunEvent> Silent { get; } = new NoProgress();

    public Catalog Catalog => new(Store, Layout, [SigningKey.Public]);

    public StoreLeases Leases(IObjectStore? store = null) => new(store ?? Store, Layout, new OneHolder(), Clock);

    public Pruner Pruner(RetentionPolicy policy, IObjectStore? store = null) =>
        new(
            store ?? Store,
            new Catalog(store ?? Store, Layout, [SigningKey.Public]),
            policy,
            Leases(store),
            Clock,
            Silent
        );

    public PointHolds Holds(IObjectStore? store = null) =>
        new(store ?? Store, Layout, SigningKey, [SigningKey.Public], Leases(store), s_createdBy, Clock);

    public BackupRun Backup(params ISource[] sources) => Backup(Store, sources);

    public BackupRun Backup(IObjectStore store, params ISource[] sources) =>
        new(
            sources,
            store,
            Layout,
            new ArtifactSealer(store, Layout, [Identity.Recipient, .. Others], Random, Silent),
            Leases(store),
            SigningKey,
            s_createdBy,
            Recent,
            Clock,
            Random,
            Silent,
            _ => Task.FromResult(Retried)
        )
        {
            Accepted = Accepted,
        };

    public async Task<RecoveryPoint> PointAsync(params ISource[] sources)
    {
        var report = await Backup(sources).RunAsync(CancellationToken.None);
        return await Catalog.OpenAsync(report.Id, CancellationToken.None);
    }

    public Task<VerificationReport> VerifyAsync(RecoveryPoint point, VerificationDepth depth) =>
        new Verifier(Store, Layout, [Identity], Silent).VerifyAsync(point, depth, CancellationToken.None);

    public void Dispose()
    {
        SigningKey.Dispose();
        Identity.Dispose();
    }

    private sealed class NoProgress : IProgress<RunEvent>
    {
        public void Report(RunEvent value) { }
    }

    private sealed class OneHolder : ILeaseHolders
    {
        public LeaseHolder Current { get; } = new("test", "boot", 1, 1);

        public bool IsCertainlyDead(LeaseHolder holder) => false;
    }
}
