namespace Dr.Modules.Topology;

/// <summary>A program that was copied from a cluster.</summary>
/// <param name="Origin">The machine that it was copied from.</param>
/// <param name="Version">Null if it did not report one.</param>
public sealed record Tool(string Name, string? Version, string Origin, string Sha256, long Size)
{
    public const string Etcd = "etcd";
    public const string Etcdutl = "etcdutl";
    public const string Etcdctl = "etcdctl";
    public const string ApiServer = "kube-apiserver";

    // The keys under proof.binaries.
    public const string EtcdFolder = "etcd";
    public const string ApiServerFolder = "kubernetes";

    /// <summary>Of its compressed object in the store.</summary>
    public long StoredSize { get; init; }

    /// <summary>Its key under <c>proof.binaries</c>; null for a program that Dr does not fetch.</summary>
    public static string? FolderOf(string name) =>
        name switch
        {
            Etcd or Etcdutl or Etcdctl => EtcdFolder,
            ApiServer => ApiServerFolder,
            _ => null,
        };

    public static bool IsServer(string name) => name is Etcd or ApiServer;
}
