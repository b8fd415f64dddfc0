namespace Dr.Testing.Servers;

/// <summary>Options for a test Kubernetes API server.</summary>
public sealed record ApiServerOptions
{
    /// <value>1.34.</value>
    public KubernetesVersion Version { get; init; } = KubernetesVersion.V134;

    /// <value>5 minutes as in production; 0 never compacts.</value>
    public TimeSpan CompactionInterval { get; init; } = TimeSpan.FromMinutes(5);

    /// <value>The range of the cluster IPs of services.</value>
    public string ServiceRange { get; init; } = "10.96.0.0/16";

    /// <summary>
    /// The controllers to run; if empty, no controller manager starts. The default ones create service accounts and their tokens, which
    /// pods require, and remove deleted namespaces. None of them creates pods.
    /// </summary>
    public IReadOnlyList<string> Controllers { get; init; } =
    ["serviceaccount", "serviceaccount-token", "root-ca-cert-publisher", "namespace"];

    /// <summary>All controllers of a real cluster's controller manager.</summary>
    public static IReadOnlyList<string> AllControllers { get; } = ["*"];

    /// <value>Members of its own etcd; 1 by default.</value>
    public int EtcdMembers { get; init; } = 1;

    /// <summary>An existing etcd cluster that outlives the server. If null, the server starts its own.</summary>
    public EtcdCluster? Etcd { get; init; }

    /// <value>Further flags of the API server, for example <c>--max-requests-inflight=2</c>.</value>
    public IReadOnlyList<string> ExtraFlags { get; init; } = [];

    /// <value>Further flags of the controller manager, for example <c>--kube-api-qps=500</c>.</value>
    public IReadOnlyList<string> ControllerFlags { get; init; } = [];
}
