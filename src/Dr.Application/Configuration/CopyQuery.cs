using Dr.Errors;
using Dr.Infrastructure.CommandLine;

namespace Dr.Application.Configuration;

/// <summary>Reads from a store that the command does not depend on, and that must therefore neither fail nor delay it much.</summary>
public static class CopyQuery
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(20);

    /// <returns>The answer, or why there is none.</returns>
    public static async Task<(T? Answer, string? Problem)> AskAsync<T>(
        DrConfiguration copy,
        ClusterOptions cluster,
        ProgramEnvironment environment,
        Func<ConfiguredPoints, CancellationToken, Task<T?>> ask,
        CancellationToken cancellationToken
    )
        where T : class
    {
        var store = copy.Store.WithoutRetries();
        try
        {
            // On its own thread, because a file system that hangs cannot be cancelled.
            var answer = Task.Run(
                async () =>
                {
                    using var points = new ConfiguredPoints(copy with { Store = store }, cluster, environment);
                    return await ask(points, cancellationToken);
                },
                cancellationToken
            );
            return (await answer.WaitAsync(s_timeout, environment.Clock, cancellationToken), null);
        }
        catch (DrException exception)
        {
            return (null, exception.Message);
        }
        catch (TimeoutException)
        {
            return (null, $"no answer within {s_timeout.TotalSeconds} s");
        }
    }
}
