using Dr.Application.Configuration;
using Dr.Runs;
using Dr.Service.Work;

namespace Dr.Service.Tests.Running;

/// <summary>A job whose behavior the test defines.</summary>
internal sealed class ScriptedWork(WorkKind kind, Func<ClusterName, CancellationToken, Task> work) : IClusterWork
{
    public WorkKind Kind => kind;

    public async Task<WorkResult> DoAsync(
        ClusterOptions cluster,
        DateTimeOffset dueAt,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        await work(cluster.Name, cancellationToken);
        return new WorkResult(null, "done");
    }
}
