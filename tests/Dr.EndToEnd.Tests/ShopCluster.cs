using System.Text;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>A real API server with its namespace controller, and a point of its namespace <c>shop</c>.</summary>
public abstract class ShopCluster : IAsyncLifetime
{
    private const string Shop = """
        {apiVersion: v1, kind: List, items: [
          {apiVersion: v1, kind: Namespace, metadata: {name: shop}},
          {apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: shop}, data: {colour: red}},
          {apiVersion: v1, kind: ConfigMap, metadata: {name: obsolete, namespace: shop}},
          {apiVersion: v1, kind: Secret, metadata: {name: login, namespace: shop}, stringData: {password: old}},
          {apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {type: NodePort, ports: [{port: 80, nodePort: 30080}] }},
          {apiVersion: shop.example/v1, kind: Basket, metadata: {name: full, namespace: shop}, spec: {items: 1}},
          {apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: read, namespace: shop},
           roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}, subjects: [{kind: ServiceAccount, name: default, namespace: shop}]},
          {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web, namespace: shop}, spec: {rules: [{host: shop.example}] }}]}
        """;

    private const string Definition = """
        {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: baskets.shop.example}, spec: {group: shop.example, scope: Namespaced,
          names: {kind: Basket, plural: baskets, shortNames: [bk]}, versions: [{name: v1, served: true, storage: true, subresources: {status: {}},
          schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}
        """;

    private protected ApiServer Server { get; private set; } = null!;

    private protected ObjectStage Objects { get; private set; } = null!;

    private protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private protected virtual ApiServerOptions Options => new();

    private protected Stage Stage => Objects.Stage;

    public async ValueTask InitializeAsync()
    {
        Server = await ApiServer.StartAsync(Options, Cancellation);
        Objects = ObjectStage.Create(Server, withEtcd: true);
        Stage.CanProve(kubernetes: Path.GetDirectoryName(KubernetesVersion.V134.Binary("kube-apiserver")));
        Stage.Environment["KUBECONFIG"] = Server.Kubeconfig;
        await Server.ApplyAsync(Definition, Cancellation);
        await KubectlAsync("wait --for=condition=Established crd/baskets.shop.example");
        await Server.ApplyAsync(Shop, Cancellation);
        (await Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
    }

    public async ValueTask DisposeAsync()
    {
        await Objects.DisposeAsync();
        await Server.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    private protected Task<ProgramResult> RunAsync(string line) =>
        Stage.Restore(line.Split(' ')).RunAsync(Cancellation);

    private protected async Task<string> KubectlAsync(string line) =>
        (await Server.KubectlAsync(line.Split(' '), Cancellation)).Succeeded().Output;

    private protected async Task<string> SettingsAsync(string space) =>
        (
            await KubectlAsync(
                $"-n {space} get configmaps --field-selector=metadata.name!=kube-root-ca.crt -o jsonpath={{range.items[*]}}{{.metadata.name}}={{.data.*}},{{end}}"
            )
        )
            .Replace(',', ' ')
            .Trim();

    private protected async Task<string> PasswordAsync(string space) =>
        Encoding.UTF8.GetString(
            Convert.FromBase64String(await KubectlAsync($"-n {space} get secret login -o jsonpath={{.data.password}}"))
        );
}
