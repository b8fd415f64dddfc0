using Dr.Application.Configuration;
using Dr.Recovery;
using static Dr.Application.Configuration.YamlQuoting;

namespace Dr.Setup.Discovery;

/// <summary>Writes the commented dr.yaml for a discovered cluster. Pure.</summary>
/// <param name="Recovery">The recipient of the identity that goes into the safe.</param>
/// <param name="Prover">The recipient of the identity that stays on this machine.</param>
internal sealed record ConfigurationText(
    ClusterName Name,
    DiscoveredCluster Cluster,
    SshAccess Ssh,
    StoreChoice Store,
    string Recovery,
    string Prover
)
{
    public const string RecoveryIdentity = "keys/recovery.age";
    public const string ProverIdentity = "keys/prover.age";
    public const string Kubeconfig = "keys/export.kubeconfig";
    public const string ReaderKubeconfig = "keys/volume-reader.kubeconfig";
    public const string EtcdAuthority = "keys/etcd-ca.pem";
    public const string EtcdCertificate = "keys/etcd-client.pem";
    public const string EtcdKey = "keys/etcd-client.key";

    /// <summary>Whether the service runs in that cluster.</summary>
    public bool IsInCluster { get; init; }

    public override string ToString() =>
        $"""
            {EditorSchema.Configuration.Line}
            # What Dr protects, and where it stores it. dr-service and dr-restore both read this file.
            # Paths are relative to this file. All keys: docs/reference/configuration.md
            # After you add or replace a node, or upgrade Kubernetes, run `dr-service init --discover` again.
            {string.Concat(Cluster.NotDiscovered.Select(gap => $"# Not discovered: {gap.ReplaceLineEndings(" ")}\n"))}
            clusters:
              - name: {Text($"{Name}")}    # part of every key in the store: do not change it
            {Etcd}{ControlPlane}
                # The cluster's objects, without Secrets.
                objects:
                  kubeconfig: {Kubeconfig}

                # The files on PersistentVolumes, copied by restic over SSH: docs/guides/back-up-application.md
                volumes:
                  types: all
                  readerKubeconfig: {ReaderKubeconfig}    # for claims that no pod mounts; null starts no pod
                  ssh: {Login}

                # Volumes are also backed up every hour, or less often if that is expensive: docs/reference/schedule.md
                schedule: {"{volumes: auto}"}
            {Continuous}
                # Who can open the recovery points.
                recipients:
                  - {Recovery}    # {RecoveryIdentity}
                  - {Prover}    # {ProverIdentity}

            # Use a store outside the site that you protect.
            store:
            {Store.Yaml}

            signing:
              key: keys/signing.key
              trusted: [keys/signing.pub.pem]

            # Each is used if its file exists. {RecoveryIdentity} belongs only in the rescue kit, in the safe.
            optionalIdentities: [{ProverIdentity}, {RecoveryIdentity}]

            # `dr-service run` takes a backup every night: docs/guides/retention.md
            # Add `alerts` so that a failed night is reported: docs/guides/alerts.md

            """;

    private string Login => YamlQuoting.Ssh(IsInCluster ? Ssh : Ssh.Through(Kubeconfig, null));

    private string Continuous =>
        Cluster.Sqlite is not null
            ? ""
            : """

                    # `dr-service run` stores every change, so that any moment can be restored: docs/guides/continuous-protection.md
                    continuous: {every: 10s, keep: 7d, databases: true}

                """;

    private string Etcd =>
        Cluster.Sqlite is { } sqlite
            ? $"""

                    # k3s keeps the keys of etcd in SQLite, which has no continuous protection.
                    etcd:
                      sqlite: {Text(sqlite.Path)}
                      ssh: {$"{{address: {Text(sqlite.Server)}, {Login[1..]}"}

                """
        : Cluster.EtcdEndpoints.Count == 0 ? ""
        : $"""

                # All members of the {Cluster.Etcd} etcd.
                etcd:
                  endpoints: {List(Cluster.EtcdEndpoints)}
            {EtcdTls}{EtcdLogin}
            """;

    private string EtcdLogin => Cluster.HasEtcdLogin ? $"      ssh: {Login}\n" : "";

    private string EtcdTls =>
        Cluster.EtcdCredentials is null
            ? ""
            : $"      tls: {{ca: {EtcdAuthority}, certificate: {EtcdCertificate}, key: {EtcdKey}}}\n";

    private string ControlPlane =>
        Cluster.Distribution == DiscoveredCluster.Kubeadm
            ? $"""

                    # Certificate authorities, encryption keys and kubeadm's configuration, from the first control plane that answers.
                    kubeadm:
                      controlPlanes: {List(Cluster.ControlPlanes)}
                      ssh: {Login}
                      recipients: [{Recovery}]    # only the identity in the safe opens the keys

                """
        : Cluster.KeyMaterial.Count == 0 ? ""
        : $"""

                # The server token, and the configuration and password of every node: docs/reference/rke2-and-k3s.md
                distribution:
                  name: {Cluster.Distribution}
                  servers: {List(Cluster.ControlPlanes)}
                  ssh: {Login}
                  recipients: [{Recovery}]   # only the identity in the safe opens the token

            """;
}
