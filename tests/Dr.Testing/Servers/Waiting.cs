namespace Dr.Testing.Servers;

/// <summary>Waits for a condition outside this process.</summary>
public static class Waiting
{
    /// <summary>
    /// The timeout for test setup, such as servers starting or processes exiting. Setup takes seconds on an idle machine and minutes on a
    /// busy one. Never use it to check the product's own time limits.
    /// </summary>
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromMilliseconds(200);

    // why: a server that is still starting may accept a request and never respond
    private static readonly TimeSpan s_oneAnswer = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Polls until the condition is true. After <paramref name="limit"/>, fails with a description of the condition. A check that times out
    /// is retried.
    /// </summary>
    public static async Task UntilAsync(
        string what,
        TimeSpan limit,
        Func<CancellationToken, Task<bool>> condition,
        CancellationToken cancellationToken
    )
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(limit);
        try
        {
            var asked = TimeProvider.System.GetTimestamp();
            while (!await AskAsync(condition, deadline.Token))
            {
                await Task.Delay(PauseAfter(asked), TimeProvider.System, deadline.Token);
                asked = TimeProvider.System.GetTimestamp();
            }
        }
        catch (OperationCanceledException late) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"{what}: not so within {limit.TotalSeconds:0} s", late);
        }
    }

    // why: a check that starts a program takes CPU from the awaited process, so pause for as long as the check took
    private static TimeSpan PauseAfter(long asked)
    {
        var took = TimeProvider.System.GetElapsedTime(asked);
        return took < s_pause ? s_pause
            : took > s_longestPause ? s_longestPause
            : took;
    }

    private static async Task<bool> AskAsync(
        Func<CancellationToken, Task<bool>> condition,
        CancellationToken cancellationToken
    )
    {
        using var answer = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        answer.CancelAfter(s_oneAnswer);
        try
        {
            return await condition(answer.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }
}
