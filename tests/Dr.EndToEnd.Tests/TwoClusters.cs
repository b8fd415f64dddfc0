using System.Text;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>A protected cluster and a new one. Each has one node, which is this machine behind a real sshd, and on which no pod runs.</summary>
public abstract class TwoClusters : IAsyncLifetime
{
    private SshNode _node = null!;
    private ObjectStage _objects = null!;

    private protected ApiServer Old { get; private set; } = null!;

    private protected ApiServer New { get; private set; } = null!;

    private protected Stage Stage => _objects.Stage;

    private protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        var options = new ApiServerOptions
        {
            Controllers = ["serviceaccount", "persistentvolume-binder", "deployment"],
        };
        _node = await SshNode.WithSudoAsync();
        Old = await ApiServer.StartAsync(options, Cancellation);
        New = await ApiServer.StartAsync(options, Cancellation);
        await ApplyAsync(Old, Node("old"));
        await ApplyAsync(New, Node("new"));
        _objects = ObjectStage.Create(Old, withEtcd: true);
        Stage.CanProve(kubernetes: Path.GetDirectoryName(KubernetesVersion.V134.Binary("kube-apiserver")));
        Stage.Configure(settings =>
            settings with
            {
                Volumes =
                [
                    $"directory: {Stage.File("node")}",
                    $"ssh: {{user: deploy, port: 2222, sudo: true, identityFile: {_node.PathOf("id")}}}",
                ],
            }
        );
        var ssh = Path.Combine(Directory.CreateDirectory(Stage.File("bin")).FullName, "ssh");
        await File.WriteAllTextAsync(Stage.File("known_hosts"), $"* {_node.HostKey}\n", Cancellation);
        await File.WriteAllTextAsync(
            ssh,
            $"#!/bin/sh\nexec /usr/bin/ssh -oUserKnownHostsFile={Stage.File("known_hosts")} -oControlPath=none \"$@\"\n",
            Cancellation
        );
        File.SetUnixFileMode(ssh, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var path = Stage.Environment.GetValueOrDefault("PATH") ?? Environment.GetEnvironmentVariable("PATH");
        Stage.Environment["PATH"] = $"{Stage.File("bin")}:{Path.GetDirectoryName(StockTools.Restic)}:{path}";
        Stage.Environment["KUBECONFIG"] = New.Kubeconfig;
    }

    public async ValueTask DisposeAsync()
    {
        await _objects.DisposeAsync();
        await _node.DisposeAsync();
        await Old.DisposeAsync();
        await New.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    private protected static Task ApplyAsync(ApiServer server, params string[] objects) =>
        server.ApplyAsync($"{{apiVersion: v1, kind: List, items: [{string.Join(",\n", objects)}]}}", Cancellation);

    private protected static async Task<string> KubectlAsync(ApiServer server, string line) =>
        (await server.KubectlAsync(line.Split(' '), Cancellation)).Succeeded().Output;

    /// <summary>Installs a database whose file <c>password</c> and whose Secret have the name of its cluster, or else that of its folder.</summary>
    /// <param name="secret">Further members of the Secret's metadata.</param>
    private protected async Task InstallAsync(ApiServer server, string space, string secret = "", string? folder = null)
    {
        var cluster = server == Old ? "old" : "new";
        var directory = Directory.CreateDirectory(Stage.File(folder ?? $"{cluster}-{space}")).FullName;
        if (folder is null)
        {
            await File.WriteAllTextAsync(Path.Combine(directory, "password"), cluster, Cancellation);
        }

        await ApplyAsync(
            server,
            $"{{apiVersion: v1, kind: Namespace, metadata: {{name: {space}}}}}",
            $$"""{apiVersion: v1, kind: Secret, metadata: {name: db, namespace: {{space}}, {{secret}} }, stringData: {password: {{cluster}}, smtp-host: {{cluster}}.example} }""",
            $$"""
            {apiVersion: v1, kind: PersistentVolume, metadata: {name: {{space}} }, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], local: {path: {{directory}} },
              nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [{{cluster}}]}]}] } } } }
            """,
            Claim(space, "data", $"volumeName: {space}"),
            $$"""
            {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db, namespace: {{space}} }, spec: {replicas: 1, selector: {matchLabels: {app: db} },
              template: {metadata: {labels: {app: db} }, spec: {nodeSelector: {kubernetes.io/hostname: {{cluster}} }, volumes: [{name: data, persistentVolumeClaim: {claimName: data} }],
                containers: [{name: main, image: {{cluster}}, envFrom: [{secretRef: {name: db} }] }] } } } }
            """
        );
        await KubectlAsync(server, $"-n {space} wait --for=jsonpath={{.status.phase}}=Bound pvc/data");
    }

    private protected static string Claim(string space, string name, string spec = "") =>
        $$"""{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: {{name}}, namespace: {{space}} }, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi} }, {{spec}} } }""";

    private protected async Task BackUpAsync() => (await Stage.BackUpAsync(Cancellation)).AssertExitCode(0);

    private protected Task<ProgramResult> RestoreAsync(string options) => RunAsync($"restore {options} --wait 0 --yes");

    private protected Task<ProgramResult> RunAsync(string line) =>
        Stage.Restore(line.Split(' ')).RunAsync(Cancellation);

    /// <summary>The password in the files, the values of the Secret, and the image and the replicas of the workload.</summary>
    private protected async Task<string> StateAsync(string space)
    {
        var directory = await KubectlAsync(New, $"get pv {space} -o jsonpath={{.spec.local.path}}");
        var values = (
            await KubectlAsync(New, $"-n {space} get secret db -o jsonpath={{.data.password}},{{.data.smtp-host}}")
        ).Split(',');
        return string.Join(
            ' ',
            [
                await File.ReadAllTextAsync(Path.Combine(directory, "password"), Cancellation),
                .. values.Select(value => Encoding.UTF8.GetString(Convert.FromBase64String(value))),
                await KubectlAsync(New, $"-n {space} get statefulset db -o jsonpath={{..image}}x{{.spec.replicas}}"),
            ]
        );
    }

    private string Node(string name) =>
        $$"""{apiVersion: v1, kind: Node, metadata: {name: {{name}}, labels: {kubernetes.io/hostname: {{name}} } }, status: {addresses: [{type: InternalIP, address: {{_node.Address}} }] } }""";
}
