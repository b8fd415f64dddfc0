using Dr.Errors;
using Dr.Runs;

namespace Dr.Recovery.Running;

/// <summary>
/// Executes a plan, running each step as soon as its dependencies have finished. Journals every step and skips those that an earlier
/// process finished. Steps that do not depend on a failed step run to completion, so that a resume has less to do.
/// </summary>
public sealed class RestoreRun(IReadOnlyList<IStepAction> actions, TimeProvider clock, IProgress<RunEvent> progress)
{
    private readonly Dictionary<string, IStepAction> _actions = actions.ToDictionary(action => action.Name);

    /// <summary>Called if the run fails with its hosts claimed and unchanged. Returns whether it released them.</summary>
    public Func<Task<bool>> ReleaseHostsAsync { get; init; } = () => Task.FromResult(false);

    /// <returns>The journal of every step that has ended, in the order of the plan.</returns>
    /// <exception cref="DrException">Steps failed; the message names them, and the hint says how to resume or undo them.</exception>
    /// <exception cref="LeaseHeldException">Another process works on this run.</exception>
    public async Task<IReadOnlyList<JournalEntry>> ExecuteAsync(
        RestorePlan plan,
        RunFolder folder,
        CancellationToken cancellationToken
    )
    {
        using var journal = folder.OpenJournal(plan.Run);
        var state = new RunState(plan, journal.Earlier, step => _actions[step.Action].RerunOnResume);
        var failures = new RunFailures(plan);
        var running = new List<(Task Work, RestoreStep Step)>();
        while (true)
        {
            foreach (var step in state.TakeReady())
            {
                running.Add((ExecuteAsync(plan, step, folder, journal, state, cancellationToken), step));
            }

            if (running.Count == 0)
            {
                break;
            }

            var work = await Task.WhenAny(running.Select(active => active.Work));
            var ended = running.First(active => active.Work == work);
            running.Remove(ended);
            if (!work.IsCompletedSuccessfully)
            {
                var error = work.Exception?.InnerException;
                failures.Add(ended.Step, error, cancellationToken.IsCancellationRequested);
                progress.Report(
                    error is RunPausedException
                        ? new RunEvent(ended.Step.Id, RunEventKind.Ended, $"paused: {error.Message}")
                        : new RunEvent(ended.Step.Id, RunEventKind.Failed, TextOf(error))
                );
            }
        }

        return failures.Any ? throw failures.ToError(state, await TryResetAsync(state, journal)) : state.Ended();
    }

    private async Task<bool> TryResetAsync(RunState state, Journal journal)
    {
        var isReset =
            state.Outcomes.ContainsKey(HostSteps.Claim)
            && state.Changing.All(step => _actions[step.Action].IsPreparation)
            && await ReleaseHostsAsync();
        if (isReset)
        {
            journal.Append(
                new JournalEntry(clock.GetUtcNow(), HostSteps.Reset, RunEventKind.Failed, "nothing was changed", 0)
            );
        }
        return isReset;
    }

    private async Task ExecuteAsync(
        RestorePlan plan,
        RestoreStep step,
        RunFolder folder,
        Journal journal,
        RunState state,
        CancellationToken cancellationToken
    )
    {
        var startedAt = clock.GetTimestamp();
        journal.Append(Entry(step, RunEventKind.Started, step.Title, 0));
        progress.Report(
            new RunEvent(step.Id, RunEventKind.Started, step.Title) { Phase = _actions[step.Action].Phase }
        );
        try
        {
            var context = new StepContext(plan, step, folder.Path, state.Attempt(step), state.Outcomes, progress)
            {
                Earlier = journal.Earlier,
            };
            var outcome = await Task.Run(
                () => _actions[step.Action].ExecuteAsync(context, cancellationToken),
                cancellationToken
            );
            var entry = Entry(step, RunEventKind.Ended, outcome.Text, Seconds(startedAt)) with { Outcome = outcome };
            journal.Append(entry);
            state.End(entry);
            progress.Report(new RunEvent(step.Id, RunEventKind.Ended, outcome.Text));
        }
        catch (Exception exception)
        {
            journal.Append(Entry(step, RunEventKind.Failed, exception.Message, Seconds(startedAt)));
            throw;
        }
    }

    private JournalEntry Entry(RestoreStep step, RunEventKind kind, string text, double seconds) =>
        new(clock.GetUtcNow(), step.Id, kind, text, seconds);

    private double Seconds(long startedAt) => clock.GetElapsedTime(startedAt).TotalSeconds;

    // The hint is shown immediately: the other steps may take hours, in which the operator can fix the cause.
    private static string TextOf(Exception? error) =>
        error switch
        {
            null => "cancelled",
            DrException { Hint.Length: > 0 } known => $"{known.Message}; hint: {known.Hint}",
            _ => error.Message,
        };
}
