using Dr.Catalogs;
using Dr.Copies;
using Dr.Findings;
using Dr.Leases;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Retention;
using Dr.Stores;
using Dr.Testing.Points;
using Dr.Testing.Stores;

namespace Dr.Core.Tests.Copies;

/// <summary>A primary store with points, and a second store with another prefix.</summary>
internal sealed class CopyFixture : ILeaseHolders, IDisposable
{
    public CopyFixture() => Target = new InMemoryObjectStore(Points.Clock);

    public PointFixture Points { get; } = new();

    public InMemoryObjectStore Source => (InMemoryObjectStore)Points.Store;

    public InMemoryObjectStore Target { get; }

    public StoreLayout To => Points.Layout with { Prefix = "far/away" };

    public RetentionPolicy Policy { get; set; } = new();

    public IReadOnlyList<ISharedObjects> Shared { get; set; } = [];

    public Catalog Copied => new(Target, To, [Points.SigningKey.Public]);

    public LeaseHolder Current { get; } = new("test", "boot", 1, 1);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    // Every run simulates a new process.
    public bool IsCertainlyDead(LeaseHolder holder) => true;

    public ObjectCopier Objects(IObjectStore? target = null) =>
        new(Source, Points.Layout, target ?? Target, To, [Points.SigningKey.Public], Points.Silent);

    public Task<CopyReport> CopyAsync(IObjectStore? target = null) =>
        new PointCopier(Objects(target), Policy, new StoreLeases(Target, To, this, Points.Clock), Points.Clock)
        {
            TargetName = "offsite",
            Shared = Shared,
        }.RunAsync(Cancellation);

    public Task<PruneReport> PruneCopyAsync() =>
        new Pruner(
            Target,
            Copied,
            Policy,
            new StoreLeases(Target, To, this, Points.Clock),
            Points.Clock,
            Points.Silent
        ).RunAsync(int.MaxValue, Cancellation);

    /// <summary>The point of the next night.</summary>
    public Task<RecoveryPoint> PointAsync()
    {
        Points.Clock.Advance(TimeSpan.FromDays(1));
        return Points.PointAsync(new BytesSource("etcd", ("a", StoreExtensions.SomeBytes(5000)), ("b", [1, 2, 3])));
    }

    public Task ProveAsync(RecoveryPoint point, ProofLevel level, bool passed, bool inCopy = false)
    {
        Points.Clock.Advance(TimeSpan.FromMinutes(1));
        var proof = new Proof
        {
            Id = point.Id,
            Cluster = point.Cluster,
            ManifestDigest = point.ManifestDigest,
            Level = level,
            Passed = passed,
            At = Points.Clock.GetUtcNow(),
            By = point.Manifest.CreatedBy,
            Findings = passed ? [] : [new Finding(Severity.Critical, "point.damaged", "a", "it differs")],
        };
        return new ProofLog(inCopy ? To : Points.Layout, [Points.SigningKey.Public]).AppendAsync(
            inCopy ? Target : Source,
            proof,
            Points.SigningKey,
            Cancellation
        );
    }

    public async Task<IReadOnlyList<(RecoveryPointId, PointState)>> CopiedAsync() =>
        [.. (await Copied.ListAsync(Cancellation)).Points.Select(entry => (entry.Point.Id, entry.State))];

    public static async Task FlipAsync(InMemoryObjectStore store, ObjectKey key)
    {
        var bytes = await store.ReadAsync($"{key}", Cancellation);
        bytes[^1] ^= 1;
        store.Overwrite(key, bytes);
    }

    /// <summary>Every object except the leases, by its key below the cluster.</summary>
    public static async Task<List<string>> ContentsAsync(IObjectReader store)
    {
        var contents = new List<string>();
        foreach (var key in (await store.KeysAsync("", Cancellation)).Where(key => !key.Contains("/leases/")))
        {
            contents.Add($"{key.Split("/production/")[1]} {Digest.Of(await store.ReadAsync(key, Cancellation))}");
        }

        return contents;
    }

    public void Dispose() => Points.Dispose();
}
