using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>A database server behind a network that stalls after that many bytes on one connection.</summary>
internal sealed class SlowDatabase : IAsyncDisposable
{
    private readonly FaultProxy _proxy;
    private readonly ProxyFault _stall;

    public SlowDatabase(SqlServer server, long bytes = 1 << 20, ProxyDirection direction = ProxyDirection.FromServer)
    {
        _proxy = FaultProxy.Before(server.Address, SqlServer.Port);
        _stall = _proxy.Add(ProxyFault.StallAfter(bytes, direction));
    }

    public string Address => _proxy.Address.Split(':')[0];

    public int Port => _proxy.Port;

    public Task StandStillAsync(CancellationToken cancellationToken) =>
        Waiting.UntilAsync(
            "the rows stand still",
            Waiting.WaitTimeout,
            _ => Task.FromResult(_stall.Exercised > 0),
            cancellationToken
        );

    public void GoOn() => _proxy.Clear();

    /// <summary>Ends the stall, and drops the connections of a process that was killed.</summary>
    public async Task GoOnWithoutItAsync()
    {
        GoOn();
        await _proxy.RefuseAsync();
        _proxy.AcceptAgain();
    }

    public ValueTask DisposeAsync() => _proxy.DisposeAsync();
}
