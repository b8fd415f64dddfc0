using Dr.Infrastructure.Wording;
using Dr.Recovery.Running;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql.Recovery.Definitions;

/// <summary>Creates the foreign keys, and the secondary indexes that the load has not built, in parallel.</summary>
internal sealed class IndexAction(TargetServer server, PointScripts scripts, TimeProvider clock) : IStepAction
{
    public string Name => MySqlSteps.Indexes;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var all = await IndexScript.ReadAllAsync(context, server, scripts, clock, cancellationToken);

        // A foreign key needs an index on the referenced table, so all indexes come first.
        foreach (var script in all)
        {
            await script.Run.RunAsync(script.Indexes, script.Done, cancellationToken);
        }

        foreach (var script in all)
        {
            await script.Run.RunAsync(script.ForeignKeys, script.Done, cancellationToken);
        }

        var count = all.Sum(script => script.Indexes.Count + script.ForeignKeys.Count);
        return StepOutcome.Of(
            count == 0 ? "none" : HumanText.Count(count, "statement"),
            [.. all.SelectMany(script => script.Findings)]
        );
    }
}
