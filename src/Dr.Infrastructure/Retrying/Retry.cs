using System.Runtime.CompilerServices;
using Polly;
using Polly.Retry;

namespace Dr.Infrastructure.Retrying;

/// <summary>Runs an operation in Polly's retry strategy. The caller decides which failures are retried, and after what delay.</summary>
public static class Retry
{
    // Building a pipeline validates its options by reflection, which is too slow for each read of a stream.
    private static readonly ConditionalWeakTable<TimeProvider, ResiliencePipeline> s_pipelines = [];
    private static readonly ResiliencePropertyKey<Func<Exception, int, TimeSpan?>> s_delayAfter = new("delayAfter");
    private static readonly ResiliencePropertyKey<TimeSpan?> s_delay = new("delay");

    /// <param name="delayAfter">Returns the delay before the next attempt, or null to rethrow the error.</param>
    public static async Task<T> RunAsync<T>(
        Func<Task<T>> attempt,
        Func<FailedAttempt, TimeSpan?> delayAfter,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var startedAt = clock.GetTimestamp();
        var context = ResilienceContextPool.Shared.Get(cancellationToken);
        context.Properties.Set(
            s_delayAfter,
            (error, number) => delayAfter(new(error, number, clock.GetElapsedTime(startedAt)))
        );
        try
        {
            return await s_pipelines.GetValue(clock, Build).ExecuteAsync(_ => new ValueTask<T>(attempt()), context);
        }
        finally
        {
            ResilienceContextPool.Shared.Return(context);
        }
    }

    private static ResiliencePipeline Build(TimeProvider clock) =>
        new ResiliencePipelineBuilder { TimeProvider = clock }
            .AddRetry(
                new RetryStrategyOptions
                {
                    MaxRetryAttempts = int.MaxValue,
                    ShouldHandle = ShouldRetry,
                    DelayGenerator = retry => new(retry.Context.Properties.GetValue(s_delay, null)),
                }
            )
            .Build();

    // The delay is computed here because it can decide whether to retry: it may exceed the caller's time limit.
    private static ValueTask<bool> ShouldRetry(RetryPredicateArguments<object> attempt)
    {
        var properties = attempt.Context.Properties;
        var delay = attempt.Outcome.Exception is { } error
            ? properties.GetValue(s_delayAfter, null!)(error, attempt.AttemptNumber + 1)
            : null;
        properties.Set(s_delay, delay);
        return new(delay is not null);
    }
}
