using Dr.Findings;
using Dr.Modules.Measurements;
using Dr.Modules.Topology;
using Dr.Sources.Machines.Planning;

namespace Dr.Sources.Machines.Grading;

/// <summary>Compares installed versions with the expected ones. Ignores programs that are not installed. Pure.</summary>
public static class VersionGrading
{
    private const string Declared = "the inventory wants";

    public static IEnumerable<Finding> Evaluate(
        WantedVersions wanted,
        IReadOnlyList<HostMeasurement> hosts,
        EtcdSourceFacts? source
    )
    {
        // An API server cannot read everything that another release has stored.
        var kubernetes = wanted.Kubernetes ?? Minor(source?.KubernetesVersion);
        var asks = wanted.Kubernetes is null ? "the captured cluster had" : Declared;
        return hosts.SelectMany(host =>
            new[]
            {
                Evaluate(host, "Docker", host.Docker?.Version, Declared, wanted.Docker),
                Evaluate(host, "etcd", host.EtcdVersion, Declared, wanted.Etcd),
                Evaluate(host, "kube-apiserver", host.ApiServerVersion, asks, kubernetes),
                Evaluate(host, "kubelet", host.KubeletVersion, asks, kubernetes),
            }.OfType<Finding>()
        );
    }

    private static Finding? Evaluate(
        HostMeasurement host,
        string program,
        string? version,
        string asks,
        string? release
    ) =>
        version is null || release is null || IsOf(version, release)
            ? null
            : new Finding(
                Severity.Warning,
                Codes.Host.OtherVersion,
                host.Host,
                $"{program} of {host.Host} is {version}; {asks} {release}",
                $"install {release} there, or set the intended version under versions in the inventory"
            );

    // 1.20 must not match 1.2.
    private static bool IsOf(string version, string release) =>
        version.StartsWith(release, StringComparison.Ordinal)
        && (version.Length == release.Length || !char.IsAsciiDigit(version[release.Length]));

    private static string? Minor(string? version) =>
        version is null ? null : string.Join('.', version.TrimStart('v').Split('.').Take(2));
}
