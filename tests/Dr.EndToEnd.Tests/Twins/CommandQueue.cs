namespace Dr.EndToEnd.Tests.Twins;

/// <summary>Keeps the kubectl commands of the lanes apart. Dr reports two that overlap as one command that reached two namespaces.</summary>
internal sealed class CommandQueue : IDisposable
{
    // why: this is the pause after which Dr no longer blames a change on the same command
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    private readonly SemaphoreSlim _turn = new(1);

    public async Task RunAsync(Func<Task> command)
    {
        await _turn.WaitAsync(TestContext.Current.CancellationToken);
        try
        {
            await command();
            await Task.Delay(s_pause, TimeProvider.System, TestContext.Current.CancellationToken);
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();
}
