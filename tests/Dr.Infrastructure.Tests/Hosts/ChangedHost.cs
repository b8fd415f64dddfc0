using Dr.Infrastructure.Hosts;

namespace Dr.Infrastructure.Tests.Hosts;

/// <summary>The local host, with every command rewritten before it runs.</summary>
internal sealed class ChangedHost(Func<HostCommand, HostCommand> change) : IHost
{
    private readonly LocalHost _host = new("changed", TimeProvider.System);

    public string Name => _host.Name;

    public string Machine => _host.Machine;

    public IHostServices Services => _host.Services;

    public Task<HostResult> RunAsync(HostCommand command, CancellationToken cancellationToken) =>
        _host.RunAsync(change(command), cancellationToken);

    public Task PutAsync(string path, Stream content, CancellationToken cancellationToken) =>
        _host.PutAsync(path, content, cancellationToken);

    public Task<IReadOnlyList<TimeSpan>> MeasureSyncAsync(
        string folder,
        SyncMeasurement measurement,
        CancellationToken cancellationToken
    ) => _host.MeasureSyncAsync(folder, measurement, cancellationToken);
}
