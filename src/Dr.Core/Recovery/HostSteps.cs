namespace Dr.Recovery;

/// <summary>Claiming and releasing the hosts of a run that changes them. Pure.</summary>
public static class HostSteps
{
    // Stored journals have this id, whichever parts the run restores.
    public const string Claim = "etcd/claim";
    public const string Release = "hosts/release";

    /// <summary>Not a step, but a line of the journal: the run failed before its first change and released its hosts.</summary>
    public const string Reset = "hosts/reset";

    /// <summary>The file that says which run holds a host.</summary>
    public static string ClaimFile(HostEntry host) => $"{host.Directory}/.dr/claim.json";

    public static RestoreStep Claiming(
        IReadOnlyList<string> after,
        string undo = "remove DIRECTORY/.dr/claim.json there"
    ) =>
        new RestoreStep(Claim, "claim the hosts for this run", after, undo)
            .AfterBarriers(PlanBarrier.Isolated, PlanBarrier.Checked)
            .BeforeBarriers(PlanBarrier.Claimed);

    public static RestoreStep Releasing(IReadOnlyList<string> after) =>
        new RestoreStep(Release, "release the hosts", after, "nothing to undo").AfterBarriers(
            PlanBarrier.Claimed,
            PlanBarrier.Finished
        );

    /// <summary>Adds both steps if the plan changes a host and no part has added them.</summary>
    public static RestorePlan Apply(RestorePlan plan) =>
        plan.Steps.Any(step => step.Host is not null || step.HoldsUp.Any(barrier => barrier.Host is not null))
        && plan.Steps.All(step => step.Action != Claim)
            ? plan.With([], [Claiming([]), Releasing([])])
            : plan;
}
