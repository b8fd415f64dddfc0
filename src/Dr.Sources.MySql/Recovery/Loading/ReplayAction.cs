using System.Globalization;
using Dr.Findings;
using Dr.Pipelines;
using Dr.Recovery.Running;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Dumps;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery.Definitions;
using Dr.Sources.MySql.Recovery.Preflight;

namespace Dr.Sources.MySql.Recovery.Loading;

/// <summary>
/// Runs a plain dump, statement by statement, on one session. An interrupted load starts again from the first statement. If the run
/// replaces a schema, the whole dump is first loaded into trial schemas, so that a file which the server rejects destroys nothing.
/// </summary>
internal sealed class ReplayAction(TargetServer server, string path, ReplacedSchema replaced, TimeProvider clock)
    : IStepAction
{
    public string Name => MySqlSteps.Replay;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan.RequiredMySql;
        await using var file = DumpFile.Open(path, plan);
        if (await ScriptValidation.DropsOthersAsync(server, plan, cancellationToken))
        {
            await TryAsync(context, file, cancellationToken);
        }

        var outcome = await LoadAsync(context, file, plan.Schemas, isTrial: false, cancellationToken);
        return plan.Source.MayBeTruncated ? outcome with { Findings = [.. outcome.Findings, Unverified()] } : outcome;
    }

    private async Task TryAsync(StepContext context, FileStream file, CancellationToken cancellationToken)
    {
        var trial = new TrialSchemas(server, context.Plan);
        context.Report(
            $"loading the dump into {string.Join(", ", trial.Schemas.Select(schema => schema.Target))} before anything is dropped"
        );
        try
        {
            await LoadAsync(context, file, trial.Schemas, isTrial: true, cancellationToken);
        }
        catch (DatabaseException failure) when (!failure.IsLost)
        {
            await trial.DropAsync(cancellationToken);
            throw trial.Explain(failure);
        }

        await trial.DropAsync(cancellationToken);
    }

    private async Task<StepOutcome> LoadAsync(
        StepContext context,
        FileStream file,
        IReadOnlyList<SchemaPlan> schemas,
        bool isTrial,
        CancellationToken cancellationToken
    )
    {
        await using (var control = await server.OpenAsync(cancellationToken))
        {
            var empty = new EmptySchema(control, context, new LockWait(context.Report, clock), replaced);
            foreach (var schema in schemas)
            {
                await empty.MakeAsync(schema, "", cancellationToken);
            }
        }

        await using var session = await server.OpenAsync(schemas[0].Target, cancellationToken);
        await TargetServer.BoundSilenceAsync(session, cancellationToken);
        var isGalera = await GaleraState.ReadAsync(session, cancellationToken) is not null;
        var translation = new DumpTranslation(schemas, session.Flavour)
        {
            Scope = new DumpScope(schemas, DumpScope.IsRenamed(context.Plan.RequiredMySql.Schemas)),
            IsTrial = isTrial,
        };
        var runner = new ScriptRunner(session);
        runner.Prepare = text =>
            translation.Prepare(new(isGalera ? SequenceClause.OfGalera(text) : text, runner.Quoting));
        file.Position = 0;
        var progress = new ProgressStream(file, context.Step.Id, file.Length, context.Progress);
        await runner.RunAsync(progress, Path.GetFileName(path), cancellationToken);
        return StepOutcome.Of(
            string.Create(CultureInfo.InvariantCulture, $"{runner.Rows} rows"),
            [
                .. translation.Left,
                .. replaced.Findings,
                .. SqlModes.Findings(runner.UnknownModes, Path.GetFileName(path)),
            ]
        );
    }

    private Finding Unverified() =>
        new(
            Severity.Warning,
            Codes.Mysql.DumpMayBeTruncated,
            Path.GetFileName(path),
            "every statement was loaded, but the file has no end marker, so Dr cannot determine whether it is complete",
            "compare the tables and row counts with the original; make dumps without --compact"
        );
}
