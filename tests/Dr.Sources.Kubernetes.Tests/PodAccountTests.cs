using Dr.Infrastructure.KubernetesApi;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests;

/// <summary>Inside a pod: the files that the kubelet puts there, and nothing else.</summary>
public sealed class PodAccountTests(SharedApiServer shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_pod_uses_its_own_account()
    {
        var server = await shared.GetAsync();
        using var folder = TestFolder.Create("pod");
        File.Copy(server.Certificates.AuthorityFile, folder.File("ca.crt"));
        var until = TimeProvider.System.GetUtcNow().AddHours(1);
        await File.WriteAllTextAsync(
            folder.File("token"),
            await server.TokenAsync("default", "pod", until, Cancellation),
            Cancellation
        );
        string? Variable(string name) => name == "KUBERNETES_SERVICE_HOST" ? server.Address : "6443";

        var options = new ClusterConnectionOptions { AccountFolder = folder.Path, Variable = Variable };
        using var client = await Clusters.ConnectAsync(options);
        var refused = await Assert.ThrowsAsync<ClusterException>(() =>
            Clusters.TakeAsync(new ObjectList(client, Clusters.ConfigMaps, "default"))
        );
        string[] allow =
        [
            "create",
            "clusterrolebinding",
            "the-pod",
            "--clusterrole=cluster-admin",
            "--serviceaccount=default:pod",
        ];
        (await server.KubectlAsync(allow, Cancellation)).Succeeded();
        string[] question = ["auth", "can-i", "list", "configmaps", "--as=system:serviceaccount:default:pod"];
        await Waiting.UntilAsync(
            "the grant counts",
            Waiting.WaitTimeout,
            async token => (await server.KubectlAsync(question, token)).ExitCode == 0,
            Cancellation
        );
        var found = await Clusters.TakeAsync(new ObjectList(client, Clusters.ConfigMaps, "kube-system"));
        var anonymous = await Assert.ThrowsAsync<ClusterException>(() =>
            Clusters.ConnectAsync(options with { Variable = _ => null })
        );

        Assert.Contains("system:serviceaccount:default:pod", refused.Message, StringComparison.Ordinal);
        Assert.Contains("extension-apiserver-authentication", found.Names);
        Assert.Contains("not running in a pod", anonymous.Message, StringComparison.Ordinal);
    }
}
