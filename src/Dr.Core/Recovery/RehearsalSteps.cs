namespace Dr.Recovery;

/// <summary>What every rehearsal has to pass, whatever it restores. Pure.</summary>
public static class RehearsalSteps
{
    public const string Preflight = "rehearsal/preflight";

    public static RestorePlan Apply(RestorePlan plan) =>
        plan.Kind.IsIsolated
            ? plan with
            {
                Steps =
                [
                    new RestoreStep(
                        Preflight,
                        "check isolation from the real cluster",
                        [],
                        "nothing to undo: it only reads"
                    ).BeforeBarriers(PlanBarrier.Isolated),
                    .. plan.Steps,
                ],
            }
            : plan;
}
