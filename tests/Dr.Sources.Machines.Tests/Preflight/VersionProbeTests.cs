using Dr.Infrastructure.Hosts;
using Dr.Sources.Machines.Preflight;
using Dr.Testing.Servers;

namespace Dr.Sources.Machines.Tests.Preflight;

public sealed class VersionProbeTests
{
    [Fact]
    public async Task Versions_of_stock_programs_are_read_and_a_missing_program_is_not_an_error()
    {
        string[] programs =
        [
            EtcdVersion.V35.Binary("etcd"),
            KubernetesVersion.V134.Binary("kube-apiserver"),
            KubernetesVersion.V134.Binary("kubelet"),
            "dr-test-nowhere",
        ];

        var versions = await new VersionProbe(new LocalHost("one", TimeProvider.System)).AskAsync(
            programs,
            TestContext.Current.CancellationToken
        );

        Assert.Equal(
            ["etcd 3.5.16", "kube-apiserver 1.34.3", "kubelet 1.34.3"],
            versions.Select(version => $"{version.Key} {version.Value}")
        );
    }
}
