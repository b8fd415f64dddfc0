using System.Globalization;
using Dr.Errors;
using Dr.Infrastructure.KeyMaterial;
using Dr.Randomness;

namespace Dr.Sources.Kubeadm.Model;

/// <summary>
/// The static pod manifests of one control plane, and the files that they need. The manifests decide, not the ClusterConfiguration: they
/// are often edited by hand, for example to encrypt Secrets.
/// </summary>
public sealed class ControlPlaneFiles
{
    public static readonly ArtifactName Artifact = ArtifactName.Parse("kubeadm/keys.tar");

    private static readonly string[] s_shared =
    [
        "ca.crt",
        "ca.key",
        "sa.key",
        "sa.pub",
        "front-proxy-ca.crt",
        "front-proxy-ca.key",
    ];

    private static readonly string[] s_derived = ["apiserver", "apiserver-kubelet-client", "front-proxy-client"];
    private static readonly string[] s_derivedForEtcd =
    [
        "apiserver-etcd-client",
        "etcd/server",
        "etcd/peer",
        "etcd/healthcheck-client",
    ];

    /// <exception cref="DrException">The files do not include an API server manifest.</exception>
    public ControlPlaneFiles(IReadOnlyList<BundleFile> files)
    {
        Files = files;
        Pods = StaticPod.In(files);
        ApiServer = Component(StaticPod.ApiServer);
    }

    public IReadOnlyList<BundleFile> Files { get; }

    public IReadOnlyList<StaticPod> Pods { get; }

    public StaticPod ApiServer { get; }

    /// <summary>Static pods that kubeadm did not write, such as kube-vip.</summary>
    public IEnumerable<StaticPod> OtherPods => Pods.Where(pod => !StaticPod.Components.Contains(pod.Name));

    public bool HasStackedEtcd => Pods.Any(pod => pod.Name == StaticPod.Etcd);

    public string CertificatesFolder =>
        ApiServer.Volumes.FirstOrDefault(volume => volume.Name == "k8s-certs")?.HostPath ?? "/etc/kubernetes/pki";

    /// <summary>Where the API server of the machine that the files were read from listens.</summary>
    public ControlPlaneEndpoint Address =>
        new(
            ApiServer.Flag("advertise-address") ?? "127.0.0.1",
            int.TryParse(ApiServer.Flag("secure-port"), CultureInfo.InvariantCulture, out var port)
                ? port
                : ControlPlaneEndpoint.DefaultPort
        );

    /// <summary>The certificate authorities and the service account key, from which kubeadm derives all other certificates.</summary>
    public IEnumerable<string> Authorities =>
        s_shared.Concat(HasStackedEtcd ? ["etcd/ca.crt", "etcd/ca.key"] : []).Select(InCertificates);

    /// <summary>The files without which the control plane does not start.</summary>
    public IReadOnlyList<string> Required =>
        [
            .. Authorities
                .Union(Pods.Except(OtherPods).SelectMany(ConfigurationPaths.NamedByFlags))
                .Where(path => !IsDerived(path)),
        ];

    /// <summary>The paths that the required files name, such as the configuration of an admission plugin. They need not exist.</summary>
    public IReadOnlyList<string> Referenced =>
        [
            .. Pods.Except(OtherPods)
                .SelectMany(pod => ConfigurationPaths.NamedByFiles(pod, Files))
                .Distinct()
                .Where(path => !IsDerived(path)),
        ];

    /// <summary>The files that must be equal on all control planes, because the restored data depends on them.</summary>
    public IEnumerable<string> ClusterWide =>
        Authorities.Concat(new[] { NamedBy("encryption-provider-config") }.OfType<string>());

    /// <summary>The static pods that kubeadm wrote.</summary>
    public IEnumerable<string> Components =>
        StaticPod.Components.Where(name => name != StaticPod.Etcd || HasStackedEtcd);

    /// <summary>The API server's login to an external etcd; null if it has none.</summary>
    public ClientCredentials? EtcdClient =>
        (NamedBy("etcd-cafile"), NamedBy("etcd-certfile"), NamedBy("etcd-keyfile"))
            is ({ } authority, { } certificate, { } key)
            ? new ClientCredentials(
                KeyReading.Text(File(authority)),
                KeyReading.Text(File(certificate)),
                KeyReading.Text(File(key))
            )
            : null;

    public IReadOnlyList<string> Missing => [.. Required.Except(Files.Select(file => file.Path))];

    /// <summary>Everything to capture: the required files, and the folders of configuration that the pods mount.</summary>
    public IReadOnlyList<string> Wanted =>
        [.. Required.Union(Pods.SelectMany(ConfigurationPaths.VolumesOf)).Union([CertificatesFolder])];

    /// <summary>Whether kubeadm creates this file for each machine.</summary>
    public bool IsDerived(string path) =>
        ConfigurationPaths.IsKubeconfig(path)
        || s_derived
            .Concat(HasStackedEtcd ? s_derivedForEtcd : [])
            .Select(InCertificates)
            .Any(stem => path == $"{stem}.crt" || path == $"{stem}.key");

    /// <exception cref="DrException">Its manifest is missing or cannot be read.</exception>
    public StaticPod Component(string name) =>
        // why by file name first: a copy that an editor left in the folder has the same pod name
        Pods.Where(pod => pod.Name == name)
            .OrderBy(pod => pod.Path != $"{StaticPod.Folder}/{name}.yaml")
            .FirstOrDefault()
        ?? throw new DrException(
            ErrorCode.Failed,
            $"{StaticPod.Folder} has no readable manifest of {name}",
            "check that this is a control plane of kubeadm, and that the SSH user may read the folder (`sudo`)"
        );

    /// <summary>The host path of the file that a flag of the API server names; null if there is none.</summary>
    public string? NamedBy(string flag) => ApiServer.Flag(flag) is { } path ? ApiServer.OnHost(path) : null;

    public BundleFile File(string path) => Files.First(file => file.Path == path);

    public BundleFile Certificate(string name) => File(InCertificates(name));

    /// <summary>A certificate of a cluster administrator.</summary>
    public ClientCredentials ApiCredentials(TimeSpan lifetime, TimeProvider clock, IRandomSource random) =>
        new ClientCertificates(clock, random).Issue(
            Certificate("ca.crt"),
            Certificate("ca.key"),
            "O=system:masters, CN=dr",
            lifetime
        );

    /// <summary>A client certificate for the stacked etcd. If etcd's authentication is on, the common name is the user.</summary>
    public ClientCredentials EtcdCredentials(
        string user,
        TimeSpan lifetime,
        TimeProvider clock,
        IRandomSource random
    ) =>
        new ClientCertificates(clock, random).Issue(
            Certificate("etcd/ca.crt"),
            Certificate("etcd/ca.key"),
            $"CN={user}",
            lifetime
        );

    private string InCertificates(string name) => $"{CertificatesFolder}/{name}";
}
