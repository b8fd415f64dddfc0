using Dr.EndToEnd.Tests.Kit;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>A Helm release with rights and a token, in a cluster that encrypts its Secrets.</summary>
public abstract class EncryptedRelease : IAsyncLifetime
{
    private protected const string Password = "Tq7mZk41xPw9";
    private protected const string OfRelease =
        "annotations: {meta.helm.sh/release-name: web, meta.helm.sh/release-namespace: shop}";

    private protected const string Shop = $$"""
        {apiVersion: v1, kind: List, items: [
          {apiVersion: v1, kind: Namespace, metadata: {name: shop} },
          {apiVersion: v1, kind: Secret, type: helm.sh/release.v1, stringData: {release: deployed},
           metadata: {name: sh.helm.release.v1.web.v1, namespace: shop, labels: {owner: helm, name: web, status: deployed, version: "1"} } },
          {apiVersion: v1, kind: ConfigMap, metadata: {name: web, namespace: default, {{OfRelease}} } },
          {apiVersion: v1, kind: ServiceAccount, metadata: {name: robot, namespace: shop, {{OfRelease}} } },
          {apiVersion: v1, kind: Secret, type: kubernetes.io/service-account-token,
           metadata: {name: login, namespace: shop, annotations: {kubernetes.io/service-account.name: robot} } },
          {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: web, {{OfRelease}} },
           rules: [{apiGroups: [""], resources: [nodes], verbs: [list]}]},
          {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: web, {{OfRelease}} },
           roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: web}, subjects: [{kind: ServiceAccount, name: robot, namespace: shop}]},
          {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: shop, {{OfRelease}} },
           spec: {selector: {matchLabels: {app: web} }, template: {metadata: {labels: {app: web} },
             spec: {containers: [{name: main, image: none, env: [{name: POSTGRES_PASSWORD, value: {{Password}} }]}]} } } }]}
        """;

    private readonly TestFolder _folder = TestFolder.Create("undo");

    private protected ApiServer Server { get; private set; } = null!;

    private protected ObjectStage Objects { get; private set; } = null!;

    private protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private protected Stage Stage => Objects.Stage;

    public async ValueTask InitializeAsync()
    {
        var encryption = _folder.File("encryption.yaml");
        await File.WriteAllLinesAsync(
            encryption,
            [
                "apiVersion: apiserver.config.k8s.io/v1",
                "kind: EncryptionConfiguration",
                $"resources: [{{resources: [secrets], providers: [{{aesgcm: {{keys: [{{name: lab, secret: \"{Convert.ToBase64String(new byte[32])}\"}}]}}}}]}}]",
            ],
            Cancellation
        );
        string[] flags =
        [
            $"--encryption-provider-config={encryption}",
            "--feature-gates=MutatingAdmissionPolicy=true",
            "--runtime-config=admissionregistration.k8s.io/v1beta1=true",
        ];
        Server = await ApiServer.StartAsync(new() { ExtraFlags = flags }, Cancellation);
        Objects = ObjectStage.Create(Server, withEtcd: true);
        Stage.CanProve(kubernetes: Path.GetDirectoryName(KubernetesVersion.V134.Binary("kube-apiserver")));
        Stage.Environment["KUBECONFIG"] = Server.Kubeconfig;
        string[] keys =
        [
            $"recipients: [{Stage.MakeKeys("escrow")}]",
            "hosts: [{name: here, kind: local}]",
            $"bundles: {{api: {{host: here, paths: [{encryption}]}}}}",
        ];
        Stage.Configure(settings =>
            settings with
            {
                Keys = [.. settings.Keys, .. keys],
                Identity = $"{settings.Identity}, escrow/identity.age",
            }
        );
        await Server.ApplyAsync(Shop, Cancellation);
        await KubectlAsync("wait secret/login --for=jsonpath={.data.token}");
    }

    public async ValueTask DisposeAsync()
    {
        await Objects.DisposeAsync();
        await Server.DisposeAsync();
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected Task<ProgramResult> RunAsync(string line) =>
        Stage.Restore(line.Split(' ')).RunAsync(Cancellation);

    private protected async Task<string> KubectlAsync(string line) =>
        (await Server.KubectlAsync(["-n", "shop", .. line.Split(' ')], Cancellation)).Succeeded().Output;
}
