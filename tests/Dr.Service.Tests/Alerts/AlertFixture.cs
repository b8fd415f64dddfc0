using Dr.Errors;
using Dr.Findings;
using Dr.Proofs;
using Dr.Protection;
using Dr.Service.Alerts;
using Dr.Service.Tests.Pages;
using Dr.Service.Work;
using Dr.Stores;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Service.Tests.Alerts;

/// <summary>A cluster with alerting, and a clock that only the test advances.</summary>
internal sealed class AlertFixture : IDisposable
{
    public static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    public static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(15);
    private readonly PointFixture _points = new();
    private readonly TestFolder _folder = TestFolder.Create("alerts");
    private readonly List<AlertDispatcher> _others = [];
    private readonly Func<IAlertStateStore> _ledger;
    private JobKind[] _kinds = Enum.GetValues<JobKind>();

    /// <param name="database">The database shared by several instances. Without it, a single instance uses a file.</param>
    public AlertFixture(string? database = null)
    {
        _ledger = () =>
            database is null
                ? new FileAlertStateStore(_folder.File("alerts.json"), NullLogger.Instance)
                : new DatabaseAlertStateStore(database);
        Dispatcher = Start();
    }

    public RecordingChannel Pager { get; } = new("pager") { From = Severity.Critical };

    public RecordingChannel Chat { get; } = new("chat");

    public RecordingChannel Heartbeat { get; } = new("heartbeat");

    public AlertDispatcher Dispatcher { get; private set; }

    private FakeTimeProvider Clock => _points.Clock;

    private ClusterName Cluster => _points.Layout.Cluster;

    /// <summary>Stops the service and continues in a new process.</summary>
    /// <param name="without">A job kind that no longer runs here.</param>
    public async Task RestartAsync(params JobKind[] without)
    {
        _kinds = [.. Enum.GetValues<JobKind>().Except(without)];
        await Dispatcher.StopAsync(CancellationToken.None);
        Dispatcher.Dispose();
        Dispatcher = Start();
    }

    /// <summary>Stops the service during a delivery and continues in a new process.</summary>
    public async Task RestartWithinTurnAsync()
    {
        using var end = new CancellationTokenSource();
        Chat.IsSilent = true;
        var turn = Dispatcher.TurnAsync(end.Token);
        await end.CancelAsync();
        await turn;
        Chat.IsSilent = false;
        await RestartAsync();
    }

    /// <summary>Adds another instance.</summary>
    public void AddInstance() => _others.Add(Start());

    /// <summary>Kills the first instance, so that it sends nothing more.</summary>
    public void KillFirst()
    {
        Dispatcher.Dispose();
        Dispatcher = _others[0];
        _others.RemoveAt(0);
    }

    /// <summary>Advances time and polls the store every five minutes, or less often over a long period.</summary>
    public async Task PassAsync(TimeSpan time, Func<Task>? inspection = null)
    {
        var step = TimeSpan.FromMinutes(Math.Max(5, time.TotalMinutes / 24));
        for (var end = Clock.GetUtcNow() + time; Clock.GetUtcNow() < end; Clock.Advance(step))
        {
            await (inspection ?? SeeAsync)();
            await Task.WhenAll(
                _others.Append(Dispatcher).Select(dispatcher => dispatcher.TurnAsync(CancellationToken.None))
            );
        }
    }

    /// <summary>Advances time while the store is unreadable.</summary>
    public Task PassWithoutStoreAsync(TimeSpan time) =>
        PassAsync(
            time,
            () =>
            {
                Dispatcher.Unknown(
                    Cluster,
                    new StoreException(StoreErrorKind.Unavailable, "no connection", "check it")
                );
                return Task.CompletedTask;
            }
        );

    /// <summary>Starts a job that reports no progress.</summary>
    public JobItem Begin(JobKind kind = JobKind.Backup)
    {
        var item = new JobItem(Cluster, kind, Clock.GetUtcNow());
        Dispatcher.Started(item, item.DueAt);
        return item;
    }

    public void End(JobKind kind, ErrorCode? code = null, params IReadOnlyList<Finding> findings) =>
        End(kind, Clock.GetUtcNow(), code, findings);

    /// <summary>A backup commits its point and then fails. The retry will find it done and report nothing.</summary>
    public async Task FailBehindPointAsync()
    {
        var due = Clock.GetUtcNow();
        await _points.PointAsync(new BytesSource("etcd", ("snapshot.db", [1, 2, 3])));
        Clock.Advance(TimeSpan.FromSeconds(1));
        End(JobKind.Backup, due, ErrorCode.Failed, []);
    }

    public Task ManualBackupAsync() => _points.PointAsync(new BytesSource("etcd", ("snapshot.db", [1, 2, 3])));

    /// <summary>Records a drill, run here or elsewhere.</summary>
    public async Task DrillAsync() =>
        await _points.DrillAsync((await _points.Catalog.ListAsync(CancellationToken.None)).Points[0].Point);

    /// <summary>A successful night: a new, proven point.</summary>
    /// <param name="passed">Whether the proof found the point good.</param>
    /// <param name="restore">How long its restore took; null if it was not measured.</param>
    public async Task GoodNightAsync(bool passed = true, TimeSpan? restore = null)
    {
        var point = await _points.PointAsync(new BytesSource("etcd", ("snapshot.db", [1, 2, 3])));
        Clock.Advance(TimeSpan.FromSeconds(1));
        var proof = new Proof
        {
            Id = point.Id,
            Cluster = Cluster,
            ManifestDigest = point.ManifestDigest,
            Level = ProofLevel.Proven,
            Passed = passed,
            At = Clock.GetUtcNow(),
            By = point.Manifest.CreatedBy,
            Findings = [],
            Seconds = restore?.TotalSeconds,
        };
        await new ProofLog(_points.Layout, [_points.SigningKey.Public]).AppendAsync(
            _points.Store,
            proof,
            _points.SigningKey,
            CancellationToken.None
        );
        Clock.Advance(TimeSpan.FromSeconds(1));
        End(JobKind.Backup);
        End(JobKind.Prove, passed ? null : ErrorCode.Damaged);
    }

    public void Dispose()
    {
        Dispatcher.Dispose();
        _points.Dispose();
        _folder.Dispose();
    }

    private async Task SeeAsync() =>
        Dispatcher.Seen(
            ClusterProtection.Of(
                Cluster,
                await _points.Catalog.ListAsync(CancellationToken.None),
                await _points.Catalog.ReadDrillsAsync(CancellationToken.None),
                Objective.Default,
                Clock.GetUtcNow()
            )
        );

    private void End(JobKind kind, DateTimeOffset dueAt, ErrorCode? code, IReadOnlyList<Finding> findings)
    {
        var now = Clock.GetUtcNow();
        var result = new JobResult(code, code is null ? "done" : "it did not work", "look") { Findings = findings };
        Dispatcher.Ended(new JobOutcome(new JobItem(Cluster, kind, dueAt), now, now, result));
    }

    private AlertDispatcher Start()
    {
        var deliveries = new AlertSender(
            [Pager, Chat],
            Heartbeat,
            new AlertTracker(s_timeout),
            Clock,
            NullLogger.Instance
        );
        var sources = _kinds.Select(kind => AlertState.SourceOf(Cluster, kind)).Append($"{Cluster}");
        var names = new AlertSources(sources.ToHashSet(), new HashSet<string> { "pager", "chat" });
        return new AlertDispatcher(_ledger(), deliveries, names, Clock);
    }
}
