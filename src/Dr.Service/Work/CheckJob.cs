using Dr.Application.Checks;
using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Runs;

namespace Dr.Service.Work;

/// <summary>The scheduled <c>dr-service check</c>.</summary>
internal sealed class CheckJob(DrConfiguration configuration, ProgramEnvironment environment) : IClusterJob
{
    public JobKind Kind => JobKind.Check;

    public async Task<JobResult> DoAsync(
        ClusterOptions cluster,
        DateTimeOffset dueAt,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        if (!cluster.HasSource)
        {
            // The check covers what a backup needs, and this machine only proves or prunes another machine's points.
            return new JobResult(null, "nothing to check: this machine makes no backups");
        }

        var check = new InstallationCheck(configuration, environment, progress);
        var report = await check.RunAsync([cluster], cancellationToken);
        var failed = report.Items.Where(item => !item.Passed).ToList();
        return new JobResult(
            report.Code(),
            failed.Count > 0 ? $"a backup would fail: {failed[0].Name} {failed[0].Subject}: {failed[0].Text}"
                : report.Code() is null ? "a backup can be made"
                : "a backup can be made, with warnings; see the findings",
            failed.Count > 0 ? failed[0].Hint : ""
        )
        {
            Findings = report.Findings,
        };
    }
}
