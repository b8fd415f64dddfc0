using Dr.Capture;
using Dr.Infrastructure.Hosts;
using Dr.Leases;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Protection;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Stores;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;

namespace Dr.Service.Tests.Running;

/// <summary>A cluster whose backup is due, and jobs that create and prove real points of it.</summary>
internal sealed class NightFixture : IDisposable
{
    public NightFixture()
    {
        // why: the last scheduled time is then two to three hours ago, whenever the test runs
        var hour = DateTimeOffset.UtcNow.AddHours(-2).Hour;
        Programs.Reconfigure(
            "state: state",
            $"state: state\nservice: {{listen: 'http://127.0.0.1:0'}}\nschedule: {{backup: 0 {hour} * * *, check: never, drill: never}}"
        );
        Works =
        [
            new ScriptedWork(JobKind.Backup, (_, token) => BackupAsync(TimeProvider.System, token)),
            new ScriptedWork(JobKind.Verify, (_, token) => ProveAsync(ProofLevel.Opened, token)),
            new ScriptedWork(JobKind.Prove, (_, token) => ProveAsync(ProofLevel.Proven, token)),
            new ScriptedWork(JobKind.Prune, (_, _) => Task.CompletedTask),
        ];
    }

    public ProgramFixture Programs { get; } = new("nights");

    public PointFixture Points => Programs.Points;

    /// <summary>All jobs of a night, in order.</summary>
    public IClusterJob[] Works { get; }

    /// <summary>What the service last read from the store.</summary>
    public ClusterProtection? SeenBy(RunningService service) =>
        service.Get<ProtectionTracker>().Find(Points.Layout.Cluster);

    /// <summary>Newest first.</summary>
    public async Task<IReadOnlyList<RecoveryPointId>> ListAsync() =>
        [.. (await Points.Catalog.ListAsync(CancellationToken.None)).Points.Select(entry => entry.Point.Id)];

    public Task<BackupReport> BackupAsync(
        TimeProvider clock,
        CancellationToken cancellationToken,
        IObjectStore? through = null
    )
    {
        var store = through ?? Points.Store;
        var leases = new StoreLeases(store, Points.Layout, new LinuxLeaseHolders(), clock);
        var sealer = new ArtifactSealer(
            store,
            Points.Layout,
            [Points.Identity.Recipient],
            Points.Random,
            Points.Silent
        );
        return new BackupRun(
            [new BytesSource("etcd", ("snapshot.db", [1, 2, 3]))],
            store,
            Points.Layout,
            sealer,
            leases,
            Points.SigningKey,
            new CreatedBy("dr-test", "0", "test"),
            recent: [],
            clock,
            Points.Random,
            Points.Silent
        ).RunAsync(cancellationToken);
    }

    /// <summary>Of the newest point.</summary>
    public async Task ProveAsync(ProofLevel level, CancellationToken cancellationToken)
    {
        var newest = (await Points.Catalog.ListAsync(cancellationToken)).Points[0].Point;
        var proof = new Proof
        {
            Id = newest.Id,
            Cluster = Points.Layout.Cluster,
            ManifestDigest = newest.ManifestDigest,
            Level = level,
            Passed = true,
            At = DateTimeOffset.UtcNow,
            By = newest.Manifest.CreatedBy,
            Findings = [],
        };
        var book = new ProofLog(Points.Layout, [Points.SigningKey.Public]);
        await book.AppendAsync(Points.Store, proof, Points.SigningKey, cancellationToken);
    }

    public void Dispose() => Programs.Dispose();
}
