using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Protection;
using Dr.Recovery;
using Dr.Runs;

namespace Dr.Application.Recovery;

/// <summary>Keeps the <see cref="RollbackRecord"/> of a run up to date, from the starts and ends of its steps.</summary>
internal sealed class RollbackRecorder : IProgress<RunEvent>
{
    private const int LockAttempts = 20;
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(25);

    private readonly Lock _writing = new();
    private readonly RestorePlan _plan;
    private readonly RestoreSetup _setup;
    private readonly RollbackRecords _records;
    private RollbackRecord _record;
    private bool _isChanging;

    private RollbackRecorder(RestorePlan plan, Rollback rollback, RestoreSetup setup)
    {
        (_plan, _setup, _records) = (plan, setup, new(setup.RunsFolder));
        var now = setup.Clock.GetUtcNow();
        _record = _records.Find(plan.Run) is { } earlier
            ? earlier with
            {
                IsResumed = true,
            }
            : new(plan.Run, plan.Inventory.Cluster, rollback.Namespace, $"{rollback}", rollback.UndoOf(plan.Run))
            {
                StartedAt = now,
                ActiveAt = now,
                To = plan.Origin.At is { } moment ? HumanText.Time(moment) : $"{plan.Origin.Point}",
                Resume = $"dr-restore resume {plan.Run}",
                Undoes = rollback.Undoes,
                IsOfData = rollback.Data is not null,
            };
    }

    /// <param name="execute">Runs the steps with the setup that it gets.</param>
    public static async Task<T> RunAsync<T>(RestorePlan plan, RestoreSetup setup, Func<RestoreSetup, Task<T>> execute)
    {
        // Without the lock, another process has the run, and its journal refuses this one.
        using var locked = plan.Inventory.Rollback is null ? null : await LockAsync(plan.Run, setup);
        if (locked is null)
        {
            return await execute(setup);
        }

        var recorder = new RollbackRecorder(plan, plan.Inventory.Rollback!, setup);
        var end = RollbackState.Failed;
        try
        {
            recorder.Write(RollbackState.Running);
            var result = await execute(setup with { Progress = recorder });
            end = RollbackState.Finished;
            return result;
        }
        finally
        {
            recorder.Write(end);
        }
    }

    public void Report(RunEvent value)
    {
        if (
            value.Kind != RunEventKind.Progressed
            && _plan.Steps.FirstOrDefault(step => step.Id == value.Step) is { } step
        )
        {
            lock (_writing)
            {
                var hasStarted = value.Kind == RunEventKind.Started;
                if (hasStarted && step.HoldsUp.Contains(PlanBarrier.ServicesStopped) && !_isChanging)
                {
                    var now = _setup.Clock.GetUtcNow();
                    _record = _record with { Changes = [.. _record.Changes, new(now, now)] };
                    _isChanging = true;
                }

                Write(RollbackState.Running);
                _isChanging &= !(hasStarted && step.HoldsUp.Contains(PlanBarrier.WorkloadsAwaited));
            }
        }

        _setup.Progress.Report(value);
    }

    private static async Task<IDisposable?> LockAsync(RunId run, RestoreSetup setup)
    {
        var records = new RollbackRecords(setup.RunsFolder);
        for (var attempt = 1; attempt < LockAttempts; attempt++)
        {
            if (records.TryLock(run) is { } locked)
            {
                return locked;
            }

            await Task.Delay(s_pause, setup.Clock);
        }

        return null;
    }

    private void Write(RollbackState state)
    {
        var now = _setup.Clock.GetUtcNow();
        var changes = _record.Changes;
        _record = _record with
        {
            State = state,
            ActiveAt = now,
            Changes = _isChanging ? [.. changes.SkipLast(1), changes[^1] with { Until = now }] : changes,
        };
        _records.Write(_record);
    }
}
