using Dr.Infrastructure.KubernetesApi;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests;

[Slow]
public sealed class EtcdOutageTests
{
    [Fact]
    public async Task An_export_fails_as_a_whole_if_the_API_server_has_lost_its_etcd()
    {
        var stop = TestContext.Current.CancellationToken;
        await using var server = await ApiServer.StartAsync(new ApiServerOptions(), stop);
        using var fixture = new ExportFixture();
        await server.Etcd.KillMemberAsync(0, stop);

        // The server caches the result of its check for a moment.
        while ((await server.KubectlAsync(["get", "--raw", "/readyz"], stop)).ExitCode == 0) { }

        var error = await Assert.ThrowsAsync<ClusterException>(() =>
            fixture.ExportAsync(new ClusterConnectionOptions { Kubeconfig = server.Kubeconfig })
        );

        Assert.Contains("cannot reach its etcd", error.Message, StringComparison.Ordinal);
    }
}
