using Dr.Application.Configuration;
using Dr.Application.Recovery;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Measurements;
using Dr.Modules.Restores;
using Dr.Modules.Sandboxes;
using Dr.Recovery;
using Dr.Runs;

namespace Dr.Application.Proving;

/// <summary>Restores into the servers of a sandbox with the same plan that an operator runs.</summary>
public sealed class SandboxRestore(Sandbox sandbox, ProgramEnvironment environment, IProgress<RunEvent> progress)
{
    private static readonly TimeSpan s_ready = TimeSpan.FromMinutes(5);

    // Unlike the cluster's own server, a new one has no named time zones, one location for all tables, and no keys.
    private static readonly string[] s_ofTheSandbox = [Codes.Mysql.EventMissing, Codes.Mysql.ClauseSkipped];

    /// <summary>Whether the report keeps the findings that the sandbox itself causes, because its data is used further.</summary>
    public bool KeepsAllFindings { get; init; }

    /// <returns>The report without the findings that the sandbox itself causes.</returns>
    /// <exception cref="Dr.Errors.DrException">A step failed.</exception>
    public async Task<(RestorePlan Plan, RestoreReport Report)> RunAsync(
        Inventory inventory,
        RestoreSource source,
        CancellationToken cancellationToken
    )
    {
        // This machine's speed is irrelevant to the point, and no cluster will run on it.
        var setup = new RestoreSetup(sandbox.PathOf("runs"), environment.Clock, environment.Random, progress)
        {
            Kind = RestoreKind.Proof,
            ReadyWithin = s_ready,
            Accepted = Acceptance.Acceptable,
        };
        var restore = new ClusterRestore(setup, SourceModules.Of(environment));
        var plan = await restore.PlanAsync(inventory, source, [], cancellationToken);
        var report = await restore.RunAsync(plan, source, cancellationToken);
        var evaluated = KeepsAllFindings ? report.OutcomeFindings : OfThePoint(report.OutcomeFindings);
        report = report with { Findings = evaluated, OutcomeFindings = evaluated, CaptureFindings = [] };
        return (plan, report.WithRows(report.Rows));
    }

    /// <summary>Removes the findings that the sandbox itself causes. Pure.</summary>
    internal static IReadOnlyList<Finding> OfThePoint(IReadOnlyList<Finding> findings)
    {
        // If a clause was skipped when a table was created, its definition differs too.
        var changed = findings
            .Where(finding => finding.Code == Codes.Mysql.ClauseSkipped)
            .Select(finding => finding.Subject)
            .ToHashSet();
        return
        [
            .. findings
                .Where(finding => !s_ofTheSandbox.Contains(finding.Code))
                .Where(finding => finding.Code != Codes.Mysql.DefinitionDiffers || !changed.Contains(finding.Subject)),
        ];
    }
}
