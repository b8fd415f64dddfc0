using System.Globalization;

namespace Dr.Testing.Servers;

/// <summary>The command lines of an API server and its controller manager.</summary>
internal static class ControlPlaneFlags
{
    public const int Port = 6443;

    public static IReadOnlyList<string> ApiServer(
        ApiServerOptions options,
        string address,
        string folder,
        ApiServerCertificates files,
        EtcdCluster etcd
    ) =>
        [
            $"--etcd-servers={string.Join(',', etcd.Endpoints)}",
            .. etcd.Certificates is { } tls
                ? new[]
                {
                    $"--etcd-cafile={tls.AuthorityFile}",
                    $"--etcd-certfile={tls.CertificateFile}",
                    $"--etcd-keyfile={tls.KeyFile}",
                }
                : [],
            string.Create(
                CultureInfo.InvariantCulture,
                $"--etcd-compaction-interval={options.CompactionInterval.TotalSeconds:0}s"
            ),
            $"--bind-address={address}",
            $"--secure-port={Port}",
            // why: the server refuses to advertise a loopback address; this one is reserved for documentation and is never contacted
            "--advertise-address=192.0.2.10",
            $"--cert-dir={folder}",
            $"--tls-cert-file={files.ServerCertificateFile}",
            $"--tls-private-key-file={files.ServerKeyFile}",
            $"--client-ca-file={files.AuthorityFile}",
            $"--service-account-issuer={ServiceAccountToken.Issuer}",
            $"--service-account-key-file={files.AccountPublicKeyFile}",
            $"--service-account-signing-key-file={files.AccountKeyFile}",
            $"--service-cluster-ip-range={options.ServiceRange}",
            "--authorization-mode=Node,RBAC",
            "--enable-admission-plugins=NodeRestriction",
            "--allow-privileged=true",
            .. options.ExtraFlags,
        ];

    public static IReadOnlyList<string> ControllerManager(
        ApiServerOptions options,
        string address,
        string folder,
        string kubeconfig,
        ApiServerCertificates files
    ) =>
        [
            $"--kubeconfig={kubeconfig}",
            $"--bind-address={address}",
            // why: 1.20 also listens without TLS by default, and later versions do not have this flag
            .. options.Version == KubernetesVersion.V120 ? new[] { "--port=0" } : [],
            $"--cert-dir={folder}",
            "--leader-elect=false",
            $"--controllers={string.Join(',', options.Controllers)}",
            $"--service-account-private-key-file={files.AccountKeyFile}",
            $"--root-ca-file={files.AuthorityFile}",
            .. options.ControllerFlags,
        ];
}
