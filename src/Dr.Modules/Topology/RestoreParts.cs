namespace Dr.Modules.Topology;

/// <summary>The names of the parts that other modules refer to. Each module declares the facts of its own parts.</summary>
public static class RestoreParts
{
    public const string Keys = "keys";
    public const string Etcd = "etcd";
    public const string Kubeadm = "kubeadm";

    /// <summary>The nodes of RKE2 or k3s.</summary>
    public const string Distribution = "distribution";
    public const string MySql = "mysql";
    public const string Objects = "objects";

    public const string Volumes = "volumes";

    /// <summary>The other services on the hosts.</summary>
    public const string Services = "services";

    /// <summary>Dead members of a running cluster.</summary>
    public const string Member = "member";

    /// <summary>The check that requests reach their backends.</summary>
    public const string LoadBalancer = "load-balancer";
}
