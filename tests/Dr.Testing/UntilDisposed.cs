namespace Dr.Testing;

/// <summary>
/// Cancels a test's background work on disposal, even if the test fails. Otherwise a background writer would run until the last test ends,
/// and take a CPU from all later tests.
/// </summary>
public sealed class UntilDisposed : CancellationTokenSource
{
    private readonly CancellationTokenRegistration _outer;

    /// <param name="cancellationToken">Cancels the work earlier.</param>
    public UntilDisposed(CancellationToken cancellationToken) => _outer = cancellationToken.Register(Cancel);

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _outer.Dispose();
            if (!IsCancellationRequested)
            {
                Cancel();
            }
        }

        base.Dispose(disposing);
    }
}
