using Dr.Service.Work;

namespace Dr.Service.Tests.Pages;

/// <summary>Records the requests. The real schedule has its own tests.</summary>
internal sealed class FakeWorkSchedule : IWorkSchedule
{
    public List<string> Orders { get; } = [];

    public IReadOnlyList<WorkKind> Kinds { get; } = [WorkKind.Backup, WorkKind.Prove];

    private WorkPause? Pause { get; set; }

    public IReadOnlyList<WorkItem> Next(ClusterName cluster) =>
        [new(cluster, WorkKind.Backup, new DateTimeOffset(2026, 11, 23, 2, 0, 0, TimeSpan.Zero))];

    public WorkPause? PauseOf(ClusterName cluster) => Pause;

    public Task<WorkPause?> FindPauseAsync(ClusterName cluster, CancellationToken cancellationToken) =>
        Task.FromResult(Pause);

    public void RunNow(ClusterName cluster, WorkKind kind) => Orders.Add($"{kind} of {cluster}");

    public Task PauseAsync(ClusterName cluster, string who, CancellationToken cancellationToken)
    {
        Pause = new WorkPause(who, new DateTimeOffset(2026, 11, 22, 9, 0, 0, TimeSpan.Zero));
        Orders.Add($"pause of {cluster}");
        return Task.CompletedTask;
    }

    public Task ResumeAsync(ClusterName cluster, CancellationToken cancellationToken)
    {
        Pause = null;
        Orders.Add($"resume of {cluster}");
        return Task.CompletedTask;
    }
}
