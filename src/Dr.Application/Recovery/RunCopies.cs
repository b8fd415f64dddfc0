using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;

namespace Dr.Application.Recovery;

/// <summary>
/// Keeps a copy of the plan and journal on every claimed host. Updates it when a step starts or ends, with a heartbeat at least every
/// ten seconds; an unreachable host keeps an older copy. Stops the run if another machine has taken it over or could do so: a database
/// load continues while no host is reachable, and two machines would then load it.
/// </summary>
internal sealed class RunCopies : IProgress<RunEvent>, IAsyncDisposable
{
    /// <summary>
    /// The age of the last heartbeat at which a run counts as dead. A run that reaches no host stops one heartbeat earlier.
    /// </summary>
    public static readonly TimeSpan Dead = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan s_beat = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_silence = Dead - s_beat;
    private static readonly TimeSpan s_farewell = TimeSpan.FromSeconds(5);

    private readonly RestorePlan _plan;
    private readonly string _planLine;
    private readonly RunFolder _folder;
    private readonly IProgress<RunEvent> _progress;
    private readonly HostSet _hosts;
    private readonly CancellationTokenSource _stop;
    private readonly CancellationTokenSource _farewell = new();
    private readonly ITimer _silence;
    private readonly List<(SemaphoreSlim Changed, Task Work)> _followers;
    private volatile bool _ended;

    public RunCopies(RestorePlan plan, RunFolder folder, RestoreSetup setup, CancellationToken cancellationToken)
    {
        (_plan, _planLine, _folder, _progress) = (plan, RunCopy.LineOf(plan), folder, setup.Progress);
        _hosts = HostSet.Of(plan.Inventory, setup.Clock);
        _stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _silence = setup.Clock.CreateTimer(_ => CutOff(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _followers =
        [
            .. plan.Hosts.Select(entry =>
            {
                var changed = new SemaphoreSlim(0);
                return (changed, Task.Run(() => FollowAsync(entry, changed), CancellationToken.None));
            }),
        ];
    }

    /// <summary>Whether another machine has taken over this run.</summary>
    public bool TakenOver { get; private set; }

    /// <summary>Whether no host could be reached for so long that another machine may take over this run.</summary>
    public bool IsCutOff { get; private set; }

    /// <summary>Ends the run: cancelled from outside, taken over, or cut off.</summary>
    public CancellationToken Token => _stop.Token;

    public void Report(RunEvent value)
    {
        _progress.Report(value);
        if (value.Kind is not RunEventKind.Progressed)
        {
            Pulse();
        }
    }

    /// <summary>Removes the copies after a successful run.</summary>
    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        await EndAsync();
        await Task.WhenAll(_plan.Hosts.Select(entry => RemoveAsync(entry, cancellationToken)));
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync();
        await _silence.DisposeAsync();
        _followers.ForEach(follower => follower.Changed.Dispose());
        _farewell.Dispose();
        _stop.Dispose();
    }

    private async Task EndAsync()
    {
        _ended = true;
        Pulse();
        _farewell.CancelAfter(s_farewell);
        await Task.WhenAll(_followers.Select(follower => follower.Work));
    }

    private async Task RemoveAsync(HostEntry entry, CancellationToken cancellationToken)
    {
        try
        {
            var path = RunCopy.FileOn(entry, _plan.Run);
            await new HostFiles(_hosts[entry.Name]).RemoveAsync(path, cancellationToken);
        }
        catch (HostException)
        {
            // The restore is complete and verified. A leftover file on an unreachable host does not change that.
        }
    }

    private void Pulse() => _followers.ForEach(follower => follower.Changed.Release());

    private async Task FollowAsync(HostEntry entry, SemaphoreSlim changed)
    {
        var copy = new HostCopy(_hosts[entry.Name], entry, _plan, _planLine, _folder);
        try
        {
            // A short run may have ended before this task starts.
            do
            {
                await changed.WaitAsync(s_beat, _farewell.Token);
                while (changed.Wait(0, CancellationToken.None)) { }

                await WriteAsync(copy, _farewell.Token);
            } while (!_ended);
        }
        catch (OperationCanceledException)
        {
            // A host that does not accept the last copy in time keeps the previous one.
        }
    }

    private async Task WriteAsync(HostCopy copy, CancellationToken cancellationToken)
    {
        try
        {
            var claim = await copy.WriteAsync(cancellationToken);
            // A run cannot be taken over until a host has a copy. A released host accepts no more copies, but still counts as reachable.
            if (copy.WasTaken)
            {
                _silence.Change(s_silence, Timeout.InfiniteTimeSpan);
            }

            if (claim is not null && !_ended && IsTakenOver(claim))
            {
                TakenOver = true;
                await _stop.CancelAsync();
            }
        }
        catch (HostException)
        {
            // The step that needs this host will report the problem. The other hosts have the copy.
        }
    }

    private void CutOff()
    {
        IsCutOff = true;
        _ = _stop.CancelAsync();
    }

    private bool IsTakenOver(string claim) =>
        HostClaim.Parse(claim)?.TookFrom(HostClaim.NameFor(_plan), _folder) == true;
}
