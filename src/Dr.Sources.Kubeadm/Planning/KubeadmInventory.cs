namespace Dr.Sources.Kubeadm.Planning;

/// <summary>The hosts of the inventory form a kubeadm cluster: control planes and workers.</summary>
public sealed record KubeadmInventory
{
    public const string DefaultDataDirectory = "/var/lib/etcd";

    /// <summary>The control-plane endpoint as <c>HOST:PORT</c>; null keeps the one of the captured cluster.</summary>
    public string? Endpoint { get; init; }

    /// <summary>Whether etcd runs as systemd units, which the section <c>etcd</c> describes, instead of as static pods.</summary>
    public bool ExternalEtcd { get; init; }

    /// <summary>The addresses and networks outside the inventory that a rehearsal may reach.</summary>
    public IReadOnlyList<string> RehearsalEgress { get; init; } = [];

    /// <summary>The data directory of etcd on every control plane.</summary>
    public string DataDirectory { get; init; } = DefaultDataDirectory;

    /// <summary>By host name: the lost node whose labels and taints it takes over. A host of the same name needs no entry.</summary>
    public IReadOnlyDictionary<string, string> Replaces { get; init; } = new Dictionary<string, string>();

    /// <summary>File names of the captured static pods, other than kubeadm's own, that the new machines get.</summary>
    public IReadOnlyList<string> StaticPods { get; init; } = [];

    /// <summary>An image with <c>sh</c> and <c>nc</c> for the probe pod; null probes from the network namespace of a pause pod.</summary>
    public string? ProbeImage { get; init; }

    /// <summary>A file on this machine to send to the control planes; null takes the tool from the etcd image.</summary>
    public string? Etcdutl { get; init; }

    /// <summary>How long API servers, nodes and workloads each have to become ready.</summary>
    public TimeSpan ReadyTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The name of the node that this host stands for in the captured cluster.</summary>
    public string PredecessorOf(string host) => Replaces.GetValueOrDefault(host, host);
}
