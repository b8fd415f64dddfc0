using Dr.Service.Work;

namespace Dr.Service.Tests.Running;

public sealed class PruneGateTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_job_waits_for_the_other_of_its_cluster_until_that_fails_and_for_no_other_cluster()
    {
        var gate = new PruneGate();
        var prune = new TaskCompletionSource<int>();
        var pruning = gate.RunAsync(ClusterName.Parse("production"), () => prune.Task, Cancellation);

        var proving = gate.RunAsync(ClusterName.Parse("production"), () => Task.FromResult(1), Cancellation);

        Assert.Equal(2, await gate.RunAsync(ClusterName.Parse("staging"), () => Task.FromResult(2), Cancellation));
        Assert.False(proving.IsCompleted);
        prune.SetException(new IOException());
        await Assert.ThrowsAsync<IOException>(() => pruning);
        Assert.Equal(1, await proving);
    }
}
