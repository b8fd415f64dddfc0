using Dr.Findings;
using Dr.Recovery.Running;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery.Loading;
using Dr.Sources.MySql.Recovery.Preflight;

namespace Dr.Sources.MySql.Recovery.Definitions;

/// <summary>Creates routines, views and triggers, each with its original settings.</summary>
internal sealed class CodeAction(TargetServer server, PointScripts scripts) : IStepAction
{
    public string Name => MySqlSteps.Code;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var made = new List<string>();
        var findings = new List<Finding>();
        var views = new LastViews(server);
        foreach (var schema in context.Plan.RequiredMySql.Schemas)
        {
            var facts = await scripts.SchemaAsync(schema.Name, cancellationToken);
            made.AddRange([
                $"{facts.Views.Count} views",
                $"{facts.Routines.Count} routines",
                $"{facts.Triggers.Count} triggers",
            ]);
            if (facts.Code is { } artifact)
            {
                findings.AddRange(await MakeAsync(context, schema, artifact, views, cancellationToken));
            }
        }

        findings.AddRange(await views.MakeAsync(cancellationToken));
        return StepOutcome.Of(string.Join(", ", made), findings);
    }

    private async Task<IReadOnlyList<Finding>> MakeAsync(
        StepContext context,
        SchemaPlan schema,
        ArtifactName artifact,
        LastViews views,
        CancellationToken cancellationToken
    )
    {
        await using var session = await server.OpenAsync(schema.Target, cancellationToken);
        await new RestoreJournal(schema, context.Plan.Run).EnsureOursAsync(session, cancellationToken);
        // An earlier process may have created some of them. Everything in the schema belongs to this run.
        await new CodeRemoval(session, schema.Target).RunAsync(cancellationToken);
        var runner = new ScriptRunner(session) { Prepare = views.From(schema) };
        await scripts.StageAsync(
            artifact,
            context.Folder,
            (script, stop) => runner.RunAsync(script, $"{artifact}", stop),
            cancellationToken
        );
        return SqlModes.Findings(runner.UnknownModes, schema.Target);
    }
}
