using System.Collections.Concurrent;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Runs actions within one step. Each finds the outcomes of those before it, as if they were steps of the plan.</summary>
internal sealed class NestedSteps(StepContext context)
{
    private readonly ConcurrentDictionary<string, StepOutcome> _own = new();

    public StepContext Context => context with { Ended = _own.UnionBy(context.Ended, pair => pair.Key).ToDictionary() };

    public IEnumerable<StepOutcome> Outcomes =>
        _own.ToArray().OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => pair.Value);

    /// <param name="host">Null for an action that runs once.</param>
    public async Task<StepOutcome> RunAsync(IStepAction action, string? host, CancellationToken cancellationToken) =>
        _own[host is null ? action.Name : RestoreStep.IdOn(host, action.Name)] = await action.ExecuteAsync(
            Context with
            {
                Step = context.Step with { Host = host },
            },
            cancellationToken
        );
}
