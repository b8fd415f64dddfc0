using Dr.Application.Configuration;
using Dr.Application.Drills;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Runs;
using Dr.Service.Work;

namespace Dr.Service.Proving;

/// <summary>Runs the scheduled drill in this machine's sandbox and stores its evidence.</summary>
internal sealed class DrillJob(DrConfiguration configuration, ProgramEnvironment environment) : IClusterJob
{
    public JobKind Kind => JobKind.Drill;

    public async Task<JobResult> DoAsync(
        ClusterOptions cluster,
        DateTimeOffset dueAt,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        var from = configuration.Using(configuration.Copies.FirstOrDefault(copy => copy.Drill)?.Name);
        using var run = new DrillRun(from, cluster, ServiceIdentity.Name, environment);
        var source = await run.FindAsync(cancellationToken);
        var trial = new SandboxDrill(from, cluster, environment);
        var held = await run.HoldAsync(source, trial, progress, cancellationToken);
        var text = $"drill {held.Report.Outcome.Word()}; its evidence is {held.Key}";
        IReadOnlyList<Finding> findings =
        [
            .. held.Report.Findings,
            .. held.NotInPrimary is { } lost ? [lost] : Array.Empty<Finding>(),
        ];
        return JobResult.Of(held.Report.Code, text, findings) with { Point = held.Report.Point };
    }
}
