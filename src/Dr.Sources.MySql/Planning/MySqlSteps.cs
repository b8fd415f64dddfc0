using Dr.Recovery;

namespace Dr.Sources.MySql.Planning;

/// <summary>The steps of a database restore. Action names match the providers' names.</summary>
public static class MySqlSteps
{
    public const string Preflight = "mysql/preflight";
    public const string Schema = "mysql/schema";
    public const string Load = "mysql/load";
    public const string Indexes = "mysql/indexes";
    public const string Code = "mysql/code";
    public const string Verify = "mysql/verify";
    public const string Changes = "mysql/changes";
    public const string Activate = "mysql/activate";

    /// <summary>Loads a plain dump from stock tools: one script that creates objects in its own order.</summary>
    public const string Replay = "mysql/replay";

    /// <summary>The table that marks a schema as claimed by a run, until the run finishes.</summary>
    public const string JournalTable = "dr_restore_journal";

    internal static IReadOnlyList<RestoreStep> ForPoint(MySqlRestorePlan plan, RunId run, bool hasChanges)
    {
        var where = Names(plan);
        var drop = Undo(plan, run);
        return
        [
            new RestoreStep(
                Preflight,
                $"run preflight checks on {plan.Target.Address}",
                [],
                "nothing: it only reads"
            ).BeforeBarriers(PlanBarrier.Checked),
            new RestoreStep(Schema, $"create {where} with tables", [Preflight], drop).AfterBarriers(
                PlanBarrier.Isolated,
                PlanBarrier.Claimed,
                PlanBarrier.ServicesStopped
            ),
            new(Load, "load the rows, each artifact exactly once", [Schema], drop),
            new(Indexes, "add secondary indexes and foreign keys", [Load], drop),
            new(Code, "add views, routines and triggers", [Indexes], drop),
            new(Verify, "verify the restored data", [Code], "nothing: it only reads"),
            .. hasChanges
                ? [new RestoreStep(Changes, "replay the transactions after the point", [Verify], drop)]
                : Array.Empty<RestoreStep>(),
            new RestoreStep(
                Activate,
                "create events, drop the journal table",
                [hasChanges ? Changes : Verify],
                drop
            ).BeforeBarriers(PlanBarrier.DatabaseRestored, PlanBarrier.Finished),
        ];
    }

    internal static IReadOnlyList<RestoreStep> ForDump(MySqlRestorePlan plan, RunId run)
    {
        var drop = Undo(plan, run);
        return
        [
            new RestoreStep(
                Preflight,
                $"run preflight checks on {plan.Target.Address}",
                [],
                "nothing: it only reads"
            ).BeforeBarriers(PlanBarrier.Checked),
            new RestoreStep(Load, $"run the dump into {Names(plan)}", Replay, [Preflight], drop).AfterBarriers(
                PlanBarrier.Isolated,
                PlanBarrier.Claimed,
                PlanBarrier.ServicesStopped
            ),
            new(Verify, "verify the restored data", [Load], "nothing: it only reads"),
            new RestoreStep(Activate, "create events, drop the journal table", [Verify], drop).BeforeBarriers(
                PlanBarrier.DatabaseRestored,
                PlanBarrier.Finished
            ),
        ];
    }

    private static string Names(MySqlRestorePlan plan) =>
        string.Join(", ", plan.Schemas.Select(schema => schema.Target));

    // Conditional, because a step may have been refused when the schema does not belong to this run.
    private static string Undo(MySqlRestorePlan plan, RunId run) =>
        $"DROP DATABASE {string.Join(", ", plan.Schemas.Select(schema => $"`{schema.Target}`"))} on {plan.Target.Address}, "
        + $"if `{JournalTable}` there names {run}";
}
