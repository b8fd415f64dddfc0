using Dr.Application.Configuration;
using Dr.Runs;
using Dr.Service.Work;

namespace Dr.Service.Tests.Running;

/// <summary>A job whose behavior the test defines.</summary>
internal sealed class ScriptedWork(JobKind kind, Func<ClusterName, CancellationToken, Task> work) : IClusterJob
{
    public JobKind Kind => kind;

    public async Task<JobResult> DoAsync(
        ClusterOptions cluster,
        DateTimeOffset dueAt,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        await work(cluster.Name, cancellationToken);
        return new JobResult(null, "done");
    }
}
