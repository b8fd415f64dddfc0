using System.Text;
using Dr.Infrastructure.KubernetesApi;
using Dr.LiveCluster.Rebuild;
using Dr.Sources.Kubeadm.Recovery;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubeadm.Tests;

public sealed class WebhookExemptionTests(SharedApiServer shared)
{
    private const string Objects = """
        {apiVersion: v1, kind: Namespace, metadata: {name: exempt-shop, labels: {guarded: "yes"}}}
        ---
        {apiVersion: v1, kind: Namespace, metadata: {name: exempt-policy, labels: {guarded: "yes"}}}
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingWebhookConfiguration
        metadata: {name: exempt-guard}
        webhooks:
          - name: guard.example.org
            admissionReviewVersions: [v1]
            sideEffects: None
            clientConfig: {service: {namespace: exempt-policy, name: absent}}
            namespaceSelector: {matchLabels: {guarded: "yes"}}
            matchConditions: [{name: own, expression: "true"}]
            rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]
        """;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Only_the_recovery_passes_a_webhook_that_is_down_and_the_configuration_is_put_back()
    {
        var server = await shared.GetAsync();
        using var objects = new MemoryStream(Encoding.UTF8.GetBytes(Objects));
        (await server.KubectlAsync(["apply", "-f", "-"], objects, Cancellation)).Succeeded();
        using var api = await ApiClient.ConnectAsync(
            new ClusterConnectionOptions { Kubeconfig = server.Kubeconfig },
            TimeProvider.System,
            Cancellation
        );
        var (exemption, captured) = (new WebhookExemption(api), await ReadAsync());
        await AwaitAsync(passes: false);

        // Twice, as after a kill.
        await exemption.BeginAsync(
            await exemption.ListAsync(Cancellation),
            JoinNodeAction.BootstrapGroup,
            Cancellation
        );
        await exemption.BeginAsync(
            await exemption.ListAsync(Cancellation),
            JoinNodeAction.BootstrapGroup,
            Cancellation
        );

        await AwaitAsync(passes: true);
        Assert.False(await PassesAsync("system:kube-controller-manager", "exempt-shop"));
        Assert.False(await PassesAsync("developer", "exempt-policy"));
        await new WebhookExemption(api).EndAsync(Cancellation);
        Assert.Equal(captured, await ReadAsync());

        async Task<string> ReadAsync() =>
            (
                await server.KubectlAsync(
                    ["get", "validatingwebhookconfiguration/exempt-guard", "-o=jsonpath={.webhooks}"],
                    Cancellation
                )
            )
                .Succeeded()
                .Output;

        async Task<bool> PassesAsync(string user, string space) =>
            (
                await server.KubectlAsync(
                    [
                        "create",
                        "configmap",
                        "a",
                        "--dry-run=server",
                        "-n",
                        space,
                        "--as",
                        user,
                        "--as-group=system:masters",
                    ],
                    Cancellation
                )
            ).ExitCode == 0;

        // The API server learns of a change through a watch.
        async Task AwaitAsync(bool passes)
        {
            for (
                var attempt = 0;
                await PassesAsync("system:kube-controller-manager", "exempt-policy") != passes;
                attempt++
            )
            {
                Assert.InRange(attempt, 0, 100);
            }
        }
    }
}
