namespace Dr.Recovery;

/// <summary>
/// A point in a restore at which steps of different parts meet. A step that needs a barrier waits for every step that holds it up. A barrier
/// that no step of the plan holds up is open.
/// </summary>
/// <param name="Host">Set if it concerns one host only.</param>
public sealed record PlanBarrier(string Name, string? Host = null)
{
    /// <summary>A rehearsal cannot reach the real cluster.</summary>
    public static PlanBarrier Isolated { get; } = new("isolated");

    /// <summary>Every part has checked its target. Nothing has been changed.</summary>
    public static PlanBarrier Checked { get; } = new("checked");

    /// <summary>No other run can use the hosts.</summary>
    public static PlanBarrier Claimed { get; } = new("claimed");

    /// <summary>The input and the tools are on the hosts and usable, so that what runs there may be stopped.</summary>
    public static PlanBarrier Staged { get; } = new("staged");

    /// <summary>No client writes to the data that is about to be replaced.</summary>
    public static PlanBarrier ServicesStopped { get; } = new("services stopped");

    /// <summary>The old servers of that data are stopped.</summary>
    public static PlanBarrier Fenced { get; } = new("fenced");

    /// <summary>The present data of a stopped application is stored, so that its rollback can be undone.</summary>
    public static PlanBarrier PresentStored { get; } = new("present stored");

    /// <summary>Captured certificates, keys and units are in place.</summary>
    public static PlanBarrier FilesPlaced { get; } = new("files placed");

    /// <summary>The hosts have what is derived from those files.</summary>
    public static PlanBarrier HostsPrepared { get; } = new("hosts prepared");

    /// <summary>The cluster's state is restored and verified.</summary>
    public static PlanBarrier StateRestored { get; } = new("state restored");

    /// <summary>The database is restored. It may take hours, so only its own clients wait for it.</summary>
    public static PlanBarrier DatabaseRestored { get; } = new("database restored");

    /// <summary>The API of the restored cluster answers.</summary>
    public static PlanBarrier ApiReady { get; } = new("API ready");

    /// <summary>No pod can start on a volume whose storage is lost, so nodes may join.</summary>
    public static PlanBarrier LostVolumesBlocked { get; } = new("lost volumes blocked");

    /// <summary>The claims that wait for their files exist, with their namespaces and the Secrets of their drivers.</summary>
    public static PlanBarrier ClaimsHeld { get; } = new("claims held");

    /// <summary>The selected objects exist in a running cluster.</summary>
    public static PlanBarrier ObjectsWritten { get; } = new("objects written");

    /// <summary>The workloads of lost nodes may be scheduled on other nodes.</summary>
    public static PlanBarrier ReadyToReschedule { get; } = new("ready to reschedule");

    /// <summary>The new nodes have joined, and the lost ones are removed.</summary>
    public static PlanBarrier NodesReplaced { get; } = new("nodes replaced");

    /// <summary>The workloads have what they need to start.</summary>
    public static PlanBarrier WorkloadsCanStart { get; } = new("workloads can start");

    /// <summary>All work is done, and the hosts can be released.</summary>
    public static PlanBarrier Finished { get; } = new("finished");

    /// <summary>The workloads are ready, or the wait for them is over.</summary>
    public static PlanBarrier WorkloadsAwaited { get; } = new("workloads awaited");

    /// <summary>No step uses the ports of that host's services any more.</summary>
    public static PlanBarrier PortsFree(string host) => new("ports free", host);

    /// <summary>Turns the barriers of a plan into dependencies between its steps, which is how a plan is stored.</summary>
    public static RestorePlan Apply(RestorePlan plan)
    {
        var holders = plan
            .Steps.SelectMany(step => step.HoldsUp.Select(barrier => (barrier, step.Id)))
            .ToLookup(pair => pair.barrier, pair => pair.Id);
        return plan with
        {
            Steps =
            [
                .. plan.Steps.Select(step =>
                    step with
                    {
                        After = [.. step.After.Union(step.Needs.SelectMany(barrier => holders[barrier]))],
                    }
                ),
            ],
        };
    }
}
