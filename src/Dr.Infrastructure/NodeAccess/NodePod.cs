using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery;

namespace Dr.Infrastructure.NodeAccess;

/// <summary>Finds the pod of a <see cref="NodeDaemonSet"/> on one node, and remembers it until a login fails. Safe for concurrent use.</summary>
internal sealed class NodePod
{
    // Hosts are created for single steps, and each search lists the nodes.
    private static readonly ConcurrentDictionary<(NodeDaemonSet, string), NodePod> s_known = new();

    private readonly NodeDaemonSet _daemonSet;
    private readonly string _address;
    private readonly TimeProvider _clock;
    private PodRoute? _route;
    private long _lostAt;

    private NodePod(NodeDaemonSet daemonSet, string address, TimeProvider clock)
    {
        _daemonSet = daemonSet;
        _address = address;
        _clock = clock;
    }

    /// <summary>The timestamp at which a command was last lost with the pod; 0 if none was.</summary>
    public long LostAt => Volatile.Read(ref _lostAt);

    private ClusterConnectionOptions Connection =>
        new() { Kubeconfig = _daemonSet.Kubeconfig, Context = _daemonSet.Context };

    /// <param name="address">The name or an address of the node.</param>
    public static NodePod Of(NodeDaemonSet daemonSet, string address, TimeProvider clock) =>
        s_known.GetOrAdd((daemonSet, address), _ => new(daemonSet, address, clock));

    public static HostException Refused(NodeDaemonSet daemonSet, DrException refusal) =>
        new(
            $"cannot use the DaemonSet {daemonSet}: {refusal.Message}",
            refusal is ClusterException { Kind: ClusterErrorKind.Forbidden }
                ? $"use an administrator's kubeconfig, or bind the Role and the ClusterRole {daemonSet.Name} to this account"
                : refusal.Hint,
            refusal
        )
        {
            IsUnreachable = refusal is ClusterException { IsUnreachable: true },
        };

    public void RecordLoss(PodRoute route)
    {
        Volatile.Write(ref _lostAt, _clock.GetTimestamp());
        Forget(route);
    }

    public void Forget(PodRoute route)
    {
        Interlocked.CompareExchange(ref _route, null, route);
        route.Relay?.Dispose();
    }

    /// <exception cref="HostException">The node has no running pod, or the API server refuses.</exception>
    public async Task<PodRoute> FindAsync(CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _route) is { } known)
        {
            return known;
        }

        PodRoute found;
        try
        {
            found = await SearchAsync(cancellationToken);
        }
        catch (DrException exception) when (exception is ClusterException or KeyException)
        {
            throw Refused(_daemonSet, exception);
        }

        if (Interlocked.CompareExchange(ref _route, found, null) is not { } earlier)
        {
            return found;
        }

        found.Relay?.Dispose();
        return earlier;
    }

    private static bool IsRunning(JsonNode? pod) =>
        pod.At("metadata", "deletionTimestamp") is null
        && pod.TextAt("status", "podIP") is not null
        && pod.ListAt("status", "containerStatuses").Any(status => status.At("state", "running") is not null);

    // The pod has the privileges of root, so its owner is checked, and not only its label.
    private bool IsOfDaemonSet(JsonNode? pod) =>
        pod.ListAt("metadata", "ownerReferences").Any(owner => owner.TextAt("name") == _daemonSet.Name);

    private async Task<PodRoute> SearchAsync(CancellationToken cancellationToken)
    {
        using var api = await ApiClient.ConnectAsync(Connection, _clock, cancellationToken);
        var keys = await NodeKeys.ReadAsync(api, _daemonSet, cancellationToken);
        var node = await FindNodeAsync(api, cancellationToken);
        var name = node.TextAt("metadata", "name")!;
        var onNode = await api.ListPodsAsync(
            _daemonSet.Namespace,
            ("fieldSelector", $"spec.nodeName={name}"),
            cancellationToken
        );
        var pods = onNode.Where(IsOfDaemonSet).ToList();
        var pod = pods.Find(IsRunning) ?? throw NotRunning(name, pods.FirstOrDefault());
        var podName = new ObjectName(ApiTypes.Pods, _daemonSet.Namespace, pod.TextAt("metadata", "name")!);
        // Only the pods of the cluster can connect to the address of a pod.
        var relay = _daemonSet.Kubeconfig is null
            ? null
            : new PodRelay(Connection, podName, NodeDaemonSet.Port, _clock);
        var access = new SshAccess(relay is null ? pod.TextAt("status", "podIP")! : "127.0.0.1")
        {
            User = "root",
            Port = relay?.Port ?? NodeDaemonSet.Port,
            IdentityFile = keys.IdentityFile,
            HostKey = keys.HostKey,
        };
        return new PodRoute(name, podName.Name, access, relay);
    }

    private async Task<JsonObject> FindNodeAsync(ApiClient api, CancellationToken cancellationToken)
    {
        var nodes = await api.ListAsync(ApiTypes.Nodes, node => node, cancellationToken);
        // A node that was replaced may still be listed, with the same address.
        var matches = nodes
            .Where(node =>
                node.TextAt("metadata", "name") == _address
                || node.ListAt("status", "addresses").Any(entry => entry.TextAt("address") == _address)
            )
            .OrderBy(node => node.Condition("Ready").TextAt("status") == "Unknown")
            .ToList();
        if (matches is not [var found, ..])
        {
            throw new HostException(
                $"cannot reach {_address} through the DaemonSet {_daemonSet}: it is not a node of the cluster",
                "a machine outside the cluster needs its own SSH login"
            );
        }

        return found.Condition("Ready").TextAt("status") != "Unknown"
            ? found
            : throw new HostException(
                $"cannot reach {found.TextAt("metadata", "name")}: its kubelet does not report to the cluster",
                "start that node, or remove it from the cluster"
            )
            {
                IsUnreachable = true,
            };
    }

    private HostException NotRunning(string node, JsonNode? pod)
    {
        var space = _daemonSet.Namespace;
        var status = pod.ListAt("status", "containerStatuses").FirstOrDefault();
        var waiting = status.TextAt("state", "waiting", "reason");
        var printed = status.TextAt("lastState", "terminated", "message")?.Trim();
        var hasFailed = waiting is "CrashLoopBackOff" or "ImagePullBackOff" or "ErrImageNeverPull";
        return new HostException(
            pod is null
                ? $"cannot reach {node}: the DaemonSet {_daemonSet} has no pod there"
                : $"cannot reach {node}: the pod {space}/{pod.TextAt("metadata", "name")} does not run: {printed ?? waiting ?? "it is starting or ending"}",
            pod is null
                ? $"read the events of `kubectl -n {space} describe daemonset {_daemonSet.Name}`"
                : $"read `kubectl -n {space} describe pod {pod.TextAt("metadata", "name")}`; the node needs Dr's image and a shell"
        )
        {
            IsUnreachable = true,
            MayBeRetried = !hasFailed,
        };
    }
}

/// <summary>How ssh reaches the pod on a node.</summary>
/// <param name="Relay">Null if it connects to the pod itself.</param>
internal sealed record PodRoute(string Node, string Pod, SshAccess Access, PodRelay? Relay);
