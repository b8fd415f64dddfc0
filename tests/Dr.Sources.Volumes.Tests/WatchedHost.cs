using Dr.Infrastructure.Hosts;

namespace Dr.Sources.Volumes.Tests;

/// <summary>This machine as a node, with a call before each command.</summary>
internal sealed class WatchedHost(LocalHost host, Func<Task> before) : IHost
{
    public string Name => host.Name;

    public string Machine => host.Machine;

    public IHostServices Services => host.Services;

    public async Task<HostResult> RunAsync(HostCommand command, CancellationToken cancellationToken)
    {
        await before();
        return await host.RunAsync(command, cancellationToken);
    }

    public Task PutAsync(string path, Stream content, CancellationToken cancellationToken) =>
        host.PutAsync(path, content, cancellationToken);

    public Task<IReadOnlyList<TimeSpan>> MeasureSyncAsync(
        string folder,
        SyncMeasurement measurement,
        CancellationToken cancellationToken
    ) => host.MeasureSyncAsync(folder, measurement, cancellationToken);
}
