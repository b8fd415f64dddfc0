using System.Net;
using System.Net.Sockets;
using System.Text;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests;

/// <summary>The API server is reachable only through a proxy.</summary>
public sealed class ClusterProxyTests(SharedApiServer shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_proxy_in_a_kubeconfig_is_used()
    {
        var server = await shared.GetAsync();
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        var (certificate, key) = server.AdminFiles;
        var kubeconfig = server.WriteKubeconfig($"client-certificate: {certificate}", $"client-key: {key}");
        var text = await File.ReadAllTextAsync(kubeconfig, Cancellation);
        var named = text.Replace("    server:", $"    proxy-url: http://{proxy.LocalEndpoint}\n    server:");
        await File.WriteAllTextAsync(kubeconfig, named, Cancellation);

        var passing = PassOnAsync(proxy);
        using (var client = await Clusters.ConnectAsync(Clusters.Options(kubeconfig)))
        {
            Assert.Equal(Version.Parse(KubernetesVersion.V134.Number), client.Capabilities.Version);
        }

        proxy.Stop();
        Assert.Equal($"CONNECT {server.Endpoint.Authority} HTTP/1.1", await passing);
    }

    /// <returns>The first request, once its connection has closed.</returns>
    private static async Task<string> PassOnAsync(TcpListener proxy)
    {
        using var caller = await proxy.AcceptTcpClientAsync(Cancellation);
        var near = caller.GetStream();
        var head = new StringBuilder();
        var letter = new byte[1];
        while (!head.ToString().EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            await near.ReadExactlyAsync(letter, Cancellation);
            head.Append((char)letter[0]);
        }

        var asked = head.ToString().Split("\r\n")[0];
        using var called = new TcpClient();
        await called.ConnectAsync(IPEndPoint.Parse(asked.Split(' ')[1]), Cancellation);
        await near.WriteAsync("HTTP/1.1 200 OK\r\n\r\n"u8.ToArray(), Cancellation);
        await Task.WhenAny(
            near.CopyToAsync(called.GetStream(), Cancellation),
            called.GetStream().CopyToAsync(near, Cancellation)
        );
        return asked;
    }
}
