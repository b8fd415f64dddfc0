using Dr.Recovery.Running;

namespace Dr.Application.Tests.Planning;

/// <summary>Records the call, then runs the test's callback.</summary>
internal sealed class FakeAction(
    string name,
    List<string> calls,
    bool runsAgain = false,
    Func<StepContext, CancellationToken, Task>? work = null
) : IStepAction
{
    public string Name => name;

    public bool RerunOnResume => runsAgain;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        lock (calls)
        {
            calls.Add(context.Step.Id);
        }

        await (work?.Invoke(context, cancellationToken) ?? Task.CompletedTask);
        return StepOutcome.With("done", new { context.Attempt }, []);
    }
}
