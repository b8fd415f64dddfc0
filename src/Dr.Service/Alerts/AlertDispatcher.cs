using System.Collections.Concurrent;
using System.Threading.Channels;
using Dr.Findings;
using Dr.Protection;
using Dr.Runs;
using Dr.Service.Work;
using Microsoft.Extensions.Hosting;

namespace Dr.Service.Alerts;

/// <summary>Collects cluster status and job outcomes, and sends notifications once a minute. Callers only enqueue, so they never block.</summary>
internal sealed class AlertDispatcher(
    IAlertStateStore ledger,
    AlertSender deliveries,
    AlertSources names,
    TimeProvider clock
) : BackgroundService, IJobObserver, IProtectionObserver
{
    // Not a valid cluster name, so it cannot collide with one.
    private const string LedgerSource = "(ledger)";
    private static readonly TimeSpan s_every = TimeSpan.FromMinutes(1);

    // Instances share the alert state. Per-process sources keep one from resolving another's alerts.
    private static readonly string s_process =
        $"{AlertState.OfProcess}{Environment.ProcessId} on {Environment.MachineName}";
    private static readonly string s_silentSource = $"{s_process}: silent work)";
    private static readonly string s_foundSource = $"{s_process}: found)";

    // The initial entry is enough, because the sources in dr.yaml change only on a start.
    private readonly ConcurrentQueue<Func<AlertState, AlertState>> _notes = new([memory => memory.Only(names)]);

    // The running jobs of this process, with the time of their last progress report.
    private readonly ConcurrentDictionary<JobItem, DateTimeOffset> _lastProgress = new();

    // The predicted restore time of each cluster, or its RTO until a restore has been timed.
    private readonly ConcurrentDictionary<ClusterName, TimeSpan> _restores = new();

    // Problems of this process, or problems that only it detected, by Alert.Key.
    private readonly ConcurrentDictionary<string, Alert> _found = new();

    // The first poll of a cluster starts a cycle at once. A service that is killed within each minute would otherwise never alert.
    private readonly ConcurrentDictionary<ClusterName, bool> _polled = new();
    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );

    // Of two overlapping changes, the later one would discard the updates that the other took from the queue.
    private readonly SemaphoreSlim _changing = new(1);

    private volatile AlertState _memory = new();

    /// <summary>The state after the last cycle.</summary>
    public AlertState Memory => _memory;

    /// <summary>Problems detected here and problems of the service itself, which no store poll or job reports.</summary>
    public IReadOnlyList<Finding> Troubles =>
        [
            // _found comes first, so that a user who reloads the service sees the result before the next cycle.
            .. _found
                .Values.Concat(OpenOfService)
                // Each cluster reports these itself.
                .Where(alert => alert.Code is not (Codes.Store.Unreadable or Codes.Store.PointsVanished))
                .DistinctBy(alert => alert.Key)
                .Select(alert => new Finding(
                    alert.Severity,
                    alert.Code,
                    alert.Subject.Length > 0 ? alert.Subject : ServiceIdentity.Name,
                    alert.Message,
                    alert.Hint
                )),
        ];

    private IEnumerable<Alert> OpenOfService =>
        _memory.Open.Values.Where(open => open is { OverSince: null, Alert.Subject: "" }).Select(open => open.Alert);

    public void Started(JobItem item, DateTimeOffset at) => _lastProgress[item] = at;

    public void Progressed(JobItem item, RunEvent step)
    {
        // An abandoned job may still report progress. Adding it again would leave an entry that is never removed.
        if (_lastProgress.TryGetValue(item, out var before))
        {
            _lastProgress.TryUpdate(item, clock.GetUtcNow(), before);
        }
    }

    public void Ended(JobOutcome outcome)
    {
        _lastProgress.TryRemove(outcome.Item, out _);
        _notes.Enqueue(memory => memory.With(outcome));
    }

    public void Seen(ClusterProtection protection)
    {
        _restores[protection.Cluster] = protection.Prediction?.ProofTime ?? protection.Objective.RecoveryTime;
        Over(Codes.Store.Unreadable, $"{protection.Cluster}");

        // Also recorded per process, because another instance may never have seen those points.
        Replace(
            $"{protection.Cluster}",
            [Codes.Store.PointsVanished],
            protection.Findings.Where(finding => finding.Code == Codes.Store.PointsVanished)
        );
        _notes.Enqueue(memory => memory.With(protection));
        WakeOnce(protection.Cluster);
    }

    public void Unknown(ClusterName cluster, Exception reason)
    {
        var now = clock.GetUtcNow();
        _notes.Enqueue(memory => memory.With(cluster, reason, now));
        // Also recorded per process, because a successful poll by another instance ends the shared outage.
        var here = new AlertState().With(cluster, reason, now);
        _found[$"{cluster}/{Codes.Store.Unreadable}"] = AlertRules.Store(here).Single();
        WakeOnce(cluster);
    }

    /// <summary>Raises an alert for this process. It lasts until <see cref="Over"/>, a restart or a reload of dr.yaml.</summary>
    public void Found(Alert alert) => _found[alert.Key] = alert;

    /// <summary>Resolves an alert of this process without a restart.</summary>
    public void Over(string code, string subject = "") => _found.TryRemove($"{subject}/{code}", out _);

    /// <summary>Raises the alerts for these findings, and resolves those with any other of the codes.</summary>
    public void Replace(string subject, IEnumerable<string> codes, IEnumerable<Finding> findings)
    {
        var current = Alert.Of(subject, findings).ToList();
        current.ForEach(Found);
        var ended = _found
            .Values.Where(alert => alert.Subject == subject && codes.Contains(alert.Code))
            .Select(alert => alert.Key);
        foreach (var key in ended.Except(current.Select(alert => alert.Key)))
        {
            _found.TryRemove(key, out _);
        }
    }

    /// <summary>Applies the queued updates, sends the notifications that are due, and saves the state.</summary>
    public Task TurnAsync(CancellationToken cancellationToken)
    {
        NoteSilence(clock.GetUtcNow());
        NoteFound(clock.GetUtcNow());
        return ChangeAsync(
            memory => deliveries.NotifyAsync(AlertTracker.Update(memory, clock.GetUtcNow()), cancellationToken),
            cancellationToken
        );
    }

    /// <summary>Saves the queued updates, so that the next start or another instance can send them.</summary>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        // The alerts of this process end with it, and no other instance would resolve them.
        _notes.Enqueue(memory =>
            memory.With(s_silentSource, clock.GetUtcNow(), []).With(s_foundSource, clock.GetUtcNow(), [])
        );
        await ChangeAsync(Task.FromResult, CancellationToken.None);
    }

    public override void Dispose()
    {
        base.Dispose();
        _changing.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await using var timer = clock.CreateTimer(_ => _wake.Writer.TryWrite(true), null, s_every, s_every);
        do
        {
            await TurnAsync(stoppingToken);
        } while (await _wake.Reader.ReadAsync(stoppingToken));
    }

    private void WakeOnce(ClusterName cluster)
    {
        if (_polled.TryAdd(cluster, true))
        {
            _wake.Writer.TryWrite(true);
        }
    }

    private void NoteSilence(DateTimeOffset now)
    {
        var silent = _lastProgress
            .Where(work => now - work.Value >= SilenceOf(work.Key))
            .Select(work => JobAlerts.Silent(work.Key, work.Value))
            .ToList();
        _notes.Enqueue(memory => memory.With(s_silentSource, now, silent));
    }

    // A proof may spend an hour comparing one table, but not longer than a whole restore takes.
    private TimeSpan SilenceOf(JobItem item)
    {
        var most = item.Kind is JobKind.Prove or JobKind.Drill ? _restores.GetValueOrDefault(item.Cluster) : default;
        return most > RunningJob.Silence ? most : RunningJob.Silence;
    }

    // Repeated in each cycle, because an instance that starts discards the per-process alerts of the others.
    private void NoteFound(DateTimeOffset now)
    {
        Alert[] found = [.. _found.Values];
        _notes.Enqueue(memory => memory.With(s_foundSource, now, found));
    }

    private async Task ChangeAsync(Func<AlertState, Task<AlertState>> change, CancellationToken cancellationToken)
    {
        await _changing.WaitAsync(cancellationToken);
        try
        {
            _memory = await ledger.ChangeAsync(memory => change(TakeNotes(memory)), cancellationToken) ?? _memory;
            Alert[] problems = ledger.Problem is { } problem ? [problem] : [];
            _notes.Enqueue(memory => memory.With(LedgerSource, clock.GetUtcNow(), problems));
        }
        finally
        {
            _changing.Release();
        }
    }

    private AlertState TakeNotes(AlertState memory)
    {
        while (_notes.TryDequeue(out var note))
        {
            memory = note(memory);
        }

        return memory;
    }
}
