using System.Globalization;
using Dr.Providers.MySql.Capture;
using Dr.Recovery;
using Dr.Runs;

namespace Dr.Providers.MySql.Recovery;

/// <summary>
/// Runs a plain dump, statement by statement on one session. It makes everything in its own order, so one that was interrupted is begun
/// again, in schemas that are this run's own.
/// </summary>
internal sealed class ReplayAction(TargetServer server, string path, TimeProvider clock) : IStepAction
{
    public string Name => MySqlSteps.Replay;

    public bool RunsAgain => false;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan.RequiredMySql;
        await using var file = DumpFile.Open(path, plan);
        await using var control = await server.OpenAsync(cancellationToken);
        var empty = new EmptySchema(control, context.Plan, new LockPatience(context.Tell, clock));
        foreach (var schema in plan.Schemas)
        {
            await empty.MakeAsync(schema, "", cancellationToken);
        }

        return await ReplayAsync(context, file, cancellationToken);
    }

    private async Task<StepOutcome> ReplayAsync(
        StepContext context,
        FileStream file,
        CancellationToken cancellationToken
    )
    {
        var plan = context.Plan.RequiredMySql;
        await using var session = await server.OpenAsync(plan.Schemas[0].Target, cancellationToken);
        await TargetServer.BoundSilenceAsync(session, cancellationToken);
        var isGalera = await GaleraState.ReadAsync(session, cancellationToken) is not null;
        var translation = new DumpTranslation(plan.Schemas, session.Flavour);
        var runner = new ScriptRunner(session)
        {
            Prepare = statement => translation.Prepare(isGalera ? SequenceClause.OfGalera(statement) : statement),
        };
        var progress = new ProgressStream(file, context.Step.Id, file.Length, context.Progress);
        await runner.RunAsync(progress, Path.GetFileName(path), cancellationToken);
        return StepOutcome.Of(
            string.Create(CultureInfo.InvariantCulture, $"{runner.Rows} rows"),
            [.. translation.Left, .. SqlModes.Findings(runner.UnknownModes, Path.GetFileName(path))]
        );
    }
}
