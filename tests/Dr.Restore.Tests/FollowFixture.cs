using System.Collections.Concurrent;
using Dr.Application.Configuration;
using Dr.Application.Continuous;
using Dr.Application.Proving;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Leases;
using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Segments;
using Dr.Stores;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Restore.Tests;

/// <summary>An installation whose followers run in this process, on a store that can be cut off.</summary>
internal sealed class FollowFixture : IFollowerObserver, IAsyncDisposable
{
    private readonly List<(Task Running, CancellationTokenSource Cancellation)> _followers = [];
    private readonly CutStore _store;
    private volatile SegmentHeader? _newest;

    /// <param name="source">The lines of dr.yaml below the cluster.</param>
    public FollowFixture(params string[] source)
    {
        Lab.Variables["PATH"] = Environment.GetEnvironmentVariable("PATH")!;
        Lab.Reconfigure(
            "etcd:\n      endpoints: [http://127.0.0.1:1]",
            string.Join("\n    ", source.Append("continuous: {every: 1s, keep: 1h}"))
        );
        _store = new CutStore(Lab.Points.Store);
    }

    public ProgramFixture Lab { get; } = new("follow") { Clock = TimeProvider.System };

    public bool IsStoreDown
    {
        set => _store.IsDown = value;
    }

    /// <summary>What the followers see in place of the store, as if its disk were unmounted; null for the store itself.</summary>
    public IObjectStore? MountPoint
    {
        set => _store.MountPoint = value;
    }

    public bool WantsPoint { get; private set; }

    public Finding? Obstacle { get; private set; }

    public ConcurrentQueue<Exception> Failures { get; } = new();

    public SegmentHeader Newest => _newest!;

    /// <summary>The last segment that a follower found in the store.</summary>
    public SegmentHeader? Found { get; private set; }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private DrConfiguration Configuration => DrConfiguration.Read(Lab.PathOf("dr.yaml"), _ => null);

    private ProgramEnvironment ProgramEnvironment =>
        Unattended.At(Lab.Folder, TimeProvider.System) with
        {
            Variable = Lab.Variables.GetValueOrDefault,
        };

    private SourceContext Context =>
        Configuration.ContextOf(Configuration.Clusters[0], [], ProgramEnvironment, Lab.Points.Silent);

    public async Task<RecoveryPoint> BackUpAsync()
    {
        Lab.Points.Clock.SetUtcNow(TimeProvider.System.GetUtcNow());
        var point = await Lab.Points.PointAsync([
            .. Configuration.Clusters[0].Sources.Select(source => source.CreateSource(Context)),
        ]);
        (Lab.Points.Recent, WantsPoint) = ([point], false);
        return point;
    }

    /// <param name="holders">The process that it claims to be; this one by default.</param>
    public void Follow(ILeaseHolders? holders = null)
    {
        var points = Lab.Points;
        var store = new SegmentStore(
            new SegmentReader(_store, points.Layout, [points.SigningKey.Public]),
            new SegmentSigner(
                _store,
                points.Layout,
                points.SigningKey,
                [points.Identity.Recipient],
                points.Random,
                () => new MemoryStream()
            ),
            points.Catalog.ListAsync,
            holders ?? new LinuxLeaseHolders()
        );
        var source = FollowedSource.Of(Configuration.Clusters[0], SourceModules.BuiltIn, Context).First();
        var stop = new CancellationTokenSource();
        _followers.Add(
            (Task.Run(() => new SourceFollower(source, store, this, TimeProvider.System).RunAsync(stop.Token)), stop)
        );
    }

    public async Task StopAsync(int count = int.MaxValue)
    {
        foreach (var follower in _followers.Take(count).ToList())
        {
            await follower.Cancellation.CancelAsync();
            await follower.Running.ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext
            );
            follower.Cancellation.Dispose();
            _followers.Remove(follower);
        }
    }

    /// <summary>Waits until everything so far is stored.</summary>
    /// <returns>A covered moment after all earlier writes, and before all later ones.</returns>
    public async Task<string> CaughtUpAsync()
    {
        // The second wait is for the time that the last write was dated with.
        for (var round = 0; round < 2; round++)
        {
            var now = TimeProvider.System.GetUtcNow();
            await UntilAsync("the changes are stored", () => _newest is { Gap: null } newest && newest.Until > now);
        }

        return RestoreMoment.Text(Newest.Until);
    }

    /// <summary>Stops following once everything so far is stored, or the chain has ended.</summary>
    /// <returns>The gap; null if there is none.</returns>
    public async Task<string?> StopAtEndAsync()
    {
        var now = TimeProvider.System.GetUtcNow();
        await UntilAsync("the changes are stored", () => WantsPoint || _newest?.Until > now);
        await StopAsync();
        return Newest.Gap;
    }

    public async Task UntilAsync(string what, Func<bool> condition)
    {
        try
        {
            await Waiting.UntilAsync(what, TimeSpan.FromMinutes(2), _ => Task.FromResult(condition()), Cancellation);
        }
        catch (TimeoutException late)
        {
            throw new TimeoutException($"{late.Message}; {Obstacle}; {_newest?.Gap}; {Failures.LastOrDefault()}", late);
        }
    }

    public async Task<ProgramRun> RestoreAsync(int exitCode, params string[] arguments)
    {
        var run = await Lab.RunAsync(RestoreProgram.RunAsync, arguments);
        Assert.True(run.ExitCode == exitCode, $"{run}");
        return run;
    }

    public async Task<ChangesReport> ProveAsync(RecoveryPoint point)
    {
        var cluster = Configuration.Clusters[0];
        using var points = new ConfiguredPoints(Configuration, cluster, ProgramEnvironment);
        return (
            await new ChangesProof(
                points,
                cluster.Proof,
                Lab.PathOf("sandbox"),
                ProgramEnvironment,
                Lab.Points.Silent
            ).RunAsync(point, Cancellation)
        )!;
    }

    /// <summary>Proves a point and the changes before it, as <c>dr-service prove</c> does.</summary>
    public async Task RecordProofAsync(RecoveryPoint point)
    {
        using var proof = new PointProof(Configuration, Configuration.Clusters[0], "dr-test", ProgramEnvironment);
        var report = await proof.RunAsync($"{point.Id}", Lab.Points.Silent, Cancellation);
        Assert.True(report.Proof is { Passed: true }, string.Join('\n', report.Findings));
    }

    public string[] Segments() =>
        [
            .. Directory
                .GetFiles(Lab.PathOf("store"), "*.seg", SearchOption.AllDirectories)
                .Order(StringComparer.Ordinal),
        ];

    public void Seen(SegmentHeader header, bool isOwn) =>
        (_newest, Found) = isOwn ? (header, Found) : (_newest, header);

    public void NeedsPoint() => WantsPoint = true;

    public void Blocked(Finding obstacle) => Obstacle = obstacle;

    public void Failed(Exception exception) => Failures.Enqueue(exception);

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Lab.Dispose();
    }

    private sealed class CutStore(IObjectStore inner) : IObjectStore
    {
        public bool IsDown { get; set; }

        public IObjectStore? MountPoint { get; set; }

        public string Description => inner.Description;

        public StoreCapabilities Capabilities => inner.Capabilities;

        private IObjectStore Reached => IsDown ? throw new IOException("the store is cut off") : MountPoint ?? inner;

        public Task PutAsync(ObjectKey key, Stream content, CancellationToken cancellationToken) =>
            Reached.PutAsync(key, content, cancellationToken);

        public Task DeleteAsync(ObjectKey key, CancellationToken cancellationToken) =>
            Reached.DeleteAsync(key, cancellationToken);

        public Task<Stream> OpenAsync(ObjectKey key, long offset, long? count, CancellationToken cancellationToken) =>
            Reached.OpenAsync(key, offset, count, cancellationToken);

        public Task<ObjectEntry?> FindAsync(ObjectKey key, CancellationToken cancellationToken) =>
            Reached.FindAsync(key, cancellationToken);

        public IAsyncEnumerable<ObjectEntry> ListAsync(string prefix, CancellationToken cancellationToken) =>
            Reached.ListAsync(prefix, cancellationToken);
    }
}
