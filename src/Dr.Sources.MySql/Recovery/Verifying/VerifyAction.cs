using System.Globalization;
using Dr.Findings;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery.Definitions;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Verifying;

/// <summary>Verifies the restored database against the capture. Differences become findings and do not stop the check.</summary>
/// <param name="scripts">Null for a plain dump, which has nothing to compare with.</param>
internal sealed class VerifyAction(TargetServer server, PointScripts? scripts) : IStepAction
{
    public string Name => MySqlSteps.Verify;

    public string Phase => Phases.Verify;

    // After the run ends, Rancher writes to the database, and those writes are not damage.
    public bool RerunOnResume => false;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var seen = new List<SchemaObservation>();
        var findings = new List<Finding>();
        foreach (var schema in context.Plan.RequiredMySql.Schemas)
        {
            var (observation, found) = await VerifyAsync(context, schema, cancellationToken);
            seen.Add(observation);
            findings.AddRange(found);
        }

        var total = Sum(context.Plan, seen);
        return StepOutcome.With(Describe(total), total, findings);
    }

    private async Task<(SchemaObservation, IReadOnlyList<Finding>)> VerifyAsync(
        StepContext context,
        SchemaPlan schema,
        CancellationToken cancellationToken
    )
    {
        await using var session = await server.OpenAsync(cancellationToken);
        var model = await new SchemaReader(session).ReadAsync(schema.Target, cancellationToken);
        var facts = scripts is null
            ? null
            : Made(context, schema, await scripts.SchemaAsync(schema.Name, cancellationToken));
        var examination = new SchemaExamination(server, model, facts);
        var (rows, findings) = await examination.RunAsync(
            context.Plan.Inventory.RequiredMySql.Connections,
            cancellationToken
        );
        var compared = facts is null
            ? []
            : DefinitionComparison.Of(facts, AsCaptured(model, context.Plan), IsSameServer(context.Plan, session));
        var invariants = await new RancherInvariants(session, model).FindAsync(facts?.Liquibase, cancellationToken);
        var named = OldNames.In(model, context.Plan.RequiredMySql.Schemas);
        return (rows, [.. findings, .. compared, .. named, .. invariants]);
    }

    // The code step already reported the views that it could not create.
    private static MySqlSchemaFacts Made(StepContext context, SchemaPlan schema, MySqlSchemaFacts facts)
    {
        var missing = context
            .Ended[MySqlSteps.Code]
            .Findings.Where(finding => finding.Code == Codes.Mysql.ViewBroken)
            .Select(finding => finding.Subject)
            .ToHashSet(StringComparer.Ordinal);
        return facts with { Views = [.. facts.Views.Where(view => !missing.Contains($"{schema.Target}.{view.Name}"))] };
    }

    // Foreign keys follow a renamed schema, which does not count as a difference.
    private static SchemaModel AsCaptured(SchemaModel model, RestorePlan plan)
    {
        var names = plan.RequiredMySql.Schemas.ToDictionary(schema => schema.Target, schema => schema.Name);
        return model with
        {
            Tables = [.. model.Tables.Select(table => table with { Definition = table.Definition.ReferringTo(names) })],
        };
    }

    /// <summary>Whether flavour and version are those of the captured server.</summary>
    public static bool IsSameServer(RestorePlan plan, Client.MySqlSession session) =>
        plan.RequiredMySql.Source.Server == session.Flavour.ToString();

    private static MySqlObservation Sum(RestorePlan plan, List<SchemaObservation> seen) =>
        new(
            $"{plan.RequiredMySql.Target.Server} at {plan.RequiredMySql.Target.Address}",
            [.. plan.RequiredMySql.Schemas.Select(schema => schema.Target)],
            seen.Sum(schema => schema.Model.Tables.Count),
            seen.Sum(schema => schema.Rows),
            seen.Sum(schema => schema.ForeignKeys),
            seen.Sum(schema => schema.Orphans),
            seen.Sum(schema => schema.Model.Views.Count),
            seen.Sum(schema => schema.Model.Routines.Count),
            seen.Sum(schema => schema.Model.Triggers.Count),
            plan.RequiredMySql.Source.Schemas.Sum(schema => schema.Events),
            seen.Sum(schema => schema.Sound),
            seen.Any(schema => schema.Equal is null) ? null : seen.Sum(schema => schema.Equal)
        );

    private static string Describe(MySqlObservation seen) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{seen.Rows} rows in {seen.Tables} tables, {(seen.Equal is { } equal ? $"{equal} with the captured digest" : "counted")}, "
                + $"{seen.Orphans} orphans, {seen.Sound} sound"
        );
}
