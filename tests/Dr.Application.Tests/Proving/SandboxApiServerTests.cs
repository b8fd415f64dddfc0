using Dr.EtcdObjects.Sandboxes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Sandboxes;
using Dr.Randomness;
using Dr.Testing.Servers;

namespace Dr.Application.Tests.Proving;

public sealed class SandboxApiServerTests : IDisposable
{
    private readonly TestFolder _folder = TestFolder.Create("sandbox-api-server");

    [Fact]
    public async Task A_server_that_cannot_decrypt_the_Secrets_counts_as_ready()
    {
        var stop = TestContext.Current.CancellationToken;
        await using var sandbox = await Sandbox.OpenAsync(_folder.File("sandbox"), TimeProvider.System);
        var cluster = new SandboxCluster(
            sandbox,
            EtcdVersion.V35.Binary("etcd"),
            KubernetesVersion.V134.Binary("kube-apiserver"),
            new SystemRandomSource()
        );
        await cluster.StartEtcdAsync(ClusterName.Parse("production"), stop);
        await cluster.PutAsync(
            [("/registry/secrets/shop/password"u8.ToArray(), "k8s:enc:aescbc:v1:lost:0123456789abcdef"u8.ToArray())],
            stop
        );

        using var client = await cluster.StartReaderAsync(encryption: null, stop);

        await Waiting.UntilAsync(
            "the server is ready",
            TimeSpan.FromMinutes(1),
            token => SucceedsAsync(client, client.Options.ReadinessPath, token),
            stop
        );
        Assert.False(await SucceedsAsync(client, ApiPath.Readiness, stop));
    }

    public void Dispose() => _folder.Dispose();

    private static async Task<bool> SucceedsAsync(ApiClient client, string path, CancellationToken cancellationToken)
    {
        try
        {
            var request = ApiRequest.Get("ask for readiness", path) with { IsRepeatable = false };
            await client.AnswerAsync(request, cancellationToken);
            return true;
        }
        catch (ClusterException exception) when (exception.Status is not null)
        {
            return false;
        }
    }
}
