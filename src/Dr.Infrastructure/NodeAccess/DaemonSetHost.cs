using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery;

namespace Dr.Infrastructure.NodeAccess;

/// <summary>A node that is reached through its pod of a <see cref="NodeDaemonSet"/>. A command waits for a pod that is being replaced.</summary>
/// <param name="address">The name or an address of the node.</param>
internal sealed class DaemonSetHost(string name, string address, NodeDaemonSet daemonSet, TimeProvider clock) : IHost
{
    private static readonly TimeSpan s_replacement = TimeSpan.FromMinutes(1);

    private readonly NodePod _pod = NodePod.Of(daemonSet, address, clock);

    public string Name => name;

    public string Machine => $"{address}:{daemonSet}";

    public IHostServices Services => new SystemdServices(this);

    /// <inheritdoc cref="NodePod.LostAt"/>
    public long LostAt => _pod.LostAt;

    public Task<HostResult> RunAsync(HostCommand command, CancellationToken cancellationToken) =>
        RetryAsync(host => host.RunAsync(command, cancellationToken), cancellationToken);

    // The content can be read only once, so only the login is retried.
    public async Task PutAsync(string path, Stream content, CancellationToken cancellationToken)
    {
        await this.RequireAsync("log in", new HostCommand(["true"]), cancellationToken);
        await RunOnceAsync(
            async host =>
            {
                await host.PutAsync(path, content, cancellationToken);
                return true;
            },
            cancellationToken
        );
    }

    public Task<IReadOnlyList<TimeSpan>> MeasureSyncAsync(
        string folder,
        SyncMeasurement measurement,
        CancellationToken cancellationToken
    ) => RetryAsync(host => host.MeasureSyncAsync(folder, measurement, cancellationToken), cancellationToken);

    private async Task<T> RetryAsync<T>(Func<IHost, Task<T>> run, CancellationToken cancellationToken)
    {
        var poll = new Poll(clock, s_replacement);
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await RunOnceAsync(run, cancellationToken);
            }
            // A login is refused once after the keys were replaced.
            catch (HostException exception) when (exception.MayBeRetried && (exception.IsUnreachable || attempt == 1))
            {
                if (!await poll.NextAsync(cancellationToken))
                {
                    throw;
                }
            }
        }
    }

    private async Task<T> RunOnceAsync<T>(Func<IHost, Task<T>> run, CancellationToken cancellationToken)
    {
        var route = await _pod.FindAsync(cancellationToken);
        try
        {
            return await run(new SshHost(name, route.Access, clock, node: route.Node));
        }
        catch (HostException exception) when (exception.MayBeRetried)
        {
            _pod.Forget(route);
            throw Explain(exception, route);
        }
        catch (HostException exception) when (exception.IsUnreachable)
        {
            _pod.RecordLoss(route);
            throw;
        }
    }

    private HostException Explain(HostException failure, PodRoute route) =>
        route.Relay?.Failure is ClusterException { Kind: ClusterErrorKind.Forbidden } refusal
            ? NodePod.Refused(daemonSet, refusal)
            : new HostException(
                $"cannot reach {route.Node} through the pod {daemonSet.Namespace}/{route.Pod}: {route.Relay?.Failure?.Message ?? failure.Message}",
                $"read `kubectl -n {daemonSet.Namespace} logs {route.Pod}`; network policies and firewalls must let Dr reach port {NodeDaemonSet.Port} of that pod",
                failure
            )
            {
                IsUnreachable = failure.IsUnreachable,
                MayBeRetried = true,
            };
}
