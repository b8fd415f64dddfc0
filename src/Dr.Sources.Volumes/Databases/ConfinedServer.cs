using Dr.Infrastructure.Hosts;

namespace Dr.Sources.Volumes.Databases;

/// <summary>Runs a server for as long as its client needs it.</summary>
internal static class ConfinedServer
{
    // A client notices a crash before the server has written its cause.
    private static readonly TimeSpan s_lastWords = TimeSpan.FromSeconds(5);

    /// <param name="client">Waits for the server, and then queries it. It succeeds unless it has lost the server or a query failed.</param>
    /// <returns>The server's result if it has ended by itself, and the client's if that has.</returns>
    public static async Task<(HostResult? Server, HostResult? Client)> RunAsync(
        Func<CancellationToken, Task<HostResult>> server,
        Func<CancellationToken, Task<HostResult>> client,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var serving = server(stop.Token);
        var querying = client(stop.Token);
        await Task.WhenAny(serving, querying);
        if (querying is not { IsCompletedSuccessfully: true } || !(await querying).Succeeded)
        {
            await Task.WhenAny(serving, Task.Delay(s_lastWords, clock, stop.Token));
        }

        await stop.CancelAsync();
        var results = await Task.WhenAll(ResultOfAsync(serving), ResultOfAsync(querying));
        cancellationToken.ThrowIfCancellationRequested();
        return (results[0], results[1]);
    }

    private static async Task<HostResult?> ResultOfAsync(Task<HostResult> program)
    {
        try
        {
            return await program;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }
}
