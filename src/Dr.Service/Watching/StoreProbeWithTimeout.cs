using Dr.Infrastructure.Wording;
using Dr.Stores;

namespace Dr.Service.Watching;

/// <summary>
/// Reads a store that may hang. A call to a lost network file system can block without being cancellable.
/// That may block one thread, but neither the caller nor a second thread.
/// </summary>
/// <param name="timeout">The timeout of one read.</param>
internal sealed class StoreProbeWithTimeout(TimeSpan timeout, TimeProvider clock)
{
    private volatile Task _hanging = Task.CompletedTask;

    /// <exception cref="StoreException">The read timed out, or an earlier one is still hanging.</exception>
    public async Task<T> RunAsync<T>(Func<Task<T>> inspection, CancellationToken cancellationToken)
    {
        if (!_hanging.IsCompleted)
        {
            throw Hangs();
        }

        var running = Task.Run(inspection, cancellationToken);
        try
        {
            return await running.WaitAsync(timeout, clock, cancellationToken);
        }
        catch (TimeoutException) when (!running.IsCompleted)
        {
            _hanging = running;
            throw Hangs();
        }
    }

    private StoreException Hangs() =>
        new(
            StoreErrorKind.Unavailable,
            $"the store hangs: a read did not finish within {HumanText.Age(timeout)}",
            "check that the store is up; for a network file system, you may need to remount it and restart dr-service"
        );
}
