using Dr.Infrastructure.S3;

namespace Dr.Infrastructure.Tests.S3;

/// <summary>The limit on the data that concurrent puts have in flight together.</summary>
public sealed class SendBudgetTests
{
    private const long MiB = 1 << 20;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_request_for_more_than_is_free_waits_and_is_not_overtaken()
    {
        using var budget = new SendBudget(24 * MiB);
        var first = await budget.TakeAsync(8 * MiB, Cancellation);
        var second = await budget.TakeAsync((8 * MiB) + 1, Cancellation);

        var large = budget.TakeAsync(24 * MiB, Cancellation);
        var small = budget.TakeAsync(1, Cancellation);
        budget.GiveBack(first);
        Assert.False(large.IsCompleted || small.IsCompleted);
        budget.GiveBack(second);
        budget.GiveBack(await large);
        budget.GiveBack(await small);

        Assert.Equal((8, 9), (first, second));
    }

    [Fact]
    public async Task A_request_larger_than_the_whole_budget_runs_alone()
    {
        using var budget = new SendBudget(8 * MiB);

        var all = await budget.TakeAsync(256 * MiB, Cancellation);
        var next = budget.TakeAsync(1, Cancellation);
        Assert.False(next.IsCompleted);
        budget.GiveBack(all);

        Assert.Equal(1, await next);
    }

    [Fact]
    public async Task A_cancelled_wait_consumes_no_budget()
    {
        using var budget = new SendBudget(2 * MiB);
        var one = await budget.TakeAsync(MiB, Cancellation);
        using var impatient = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var waiting = budget.TakeAsync(2 * MiB, impatient.Token);
        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        budget.GiveBack(one);

        Assert.Equal(2, await budget.TakeAsync(2 * MiB, Cancellation));
    }
}
