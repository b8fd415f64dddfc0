using Dr.Application.Configuration;
using Dr.Application.Proving;
using Dr.Catalogs;
using Dr.Infrastructure.CommandLine;
using Dr.Runs;
using Dr.Service.Work;

namespace Dr.Service.Proving;

/// <summary>Restores the newest point into the sandbox of this machine.</summary>
internal sealed class ProveJob(DrConfiguration configuration, ProgramEnvironment environment, PruneGate gate)
    : IClusterJob
{
    public JobKind Kind => JobKind.Prove;

    public async Task<JobResult> DoAsync(
        ClusterOptions cluster,
        DateTimeOffset dueAt,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        using var proof = new PointProof(configuration, cluster, ServiceIdentity.Name, environment);
        var report = await gate.RunAsync(
            cluster.Name,
            () => proof.RunAsync(PointSelector.Latest, progress, cancellationToken),
            cancellationToken
        );

        return JobResult.OfCheck(report.Outcome, $"{report.Id} is {report.Headline}", report.Findings) with
        {
            Point = report.Id,
        };
    }
}
