using Dr.Service.Work;

namespace Dr.Service.Tests.Pages;

/// <summary>Records the requests. The real schedule has its own tests.</summary>
internal sealed class FakeWorkSchedule : IJobSchedule
{
    public List<string> Orders { get; } = [];

    public IReadOnlyList<JobKind> Kinds { get; } = [JobKind.Backup, JobKind.Prove];

    private JobPause? Pause { get; set; }

    public IReadOnlyList<JobItem> Next(ClusterName cluster) =>
        [new(cluster, JobKind.Backup, new DateTimeOffset(2026, 11, 23, 2, 0, 0, TimeSpan.Zero))];

    public JobPause? PauseOf(ClusterName cluster) => Pause;

    public Task<JobPause?> FindPauseAsync(ClusterName cluster, CancellationToken cancellationToken) =>
        Task.FromResult(Pause);

    public void RunNow(ClusterName cluster, JobKind kind) => Orders.Add($"{kind} of {cluster}");

    public Task PauseAsync(ClusterName cluster, string who, CancellationToken cancellationToken)
    {
        Pause = new JobPause(who, new DateTimeOffset(2026, 11, 22, 9, 0, 0, TimeSpan.Zero));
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
