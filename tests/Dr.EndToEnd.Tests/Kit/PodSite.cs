using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Packaging;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>
/// deploy/kubernetes, configured as documented, in the lab's cluster, with a store and a database that all workers can reach.
/// </summary>
internal sealed class PodSite(
    Stage stage,
    ControlPlane plane,
    LabCluster members,
    MinioServer store,
    PostgresServer database
)
{
    /// <summary>The manifests of one instance.</summary>
    public const string Alone = "base";

    /// <summary>The manifests of two instances that share a database.</summary>
    public const string Several = "several";

    /// <summary>The state folder of the single instance on its worker.</summary>
    public const string State = "/var/lib/dr-pod";

    private const string Space = "dr-system";
    private const string Leases = $"dr/{Several}/{Stage.Cluster}/leases/";
    private const string Silence =
        $"import signal, socket; door = socket.create_server(('{Lab.Outside}', 2379)); signal.pause()";
    private const string Image = "dr:0.1.0";
    private static readonly string s_deploy = Path.Combine(Lab.Root, "deploy");
    private static readonly string s_manifests = Path.Combine(s_deploy, "kubernetes");
    private static readonly Lazy<Task<string>> s_image = new(MakeImageAsync);

    private string Folder => stage.File("site");

    private IReadOnlyList<string> Secrets =>
        [
            .. new[] { "signing.key", "signing.pub.pem" }.Select(name => $"--from-file={stage.File($"keys/{name}")}"),
            $"--from-file=prover.age={stage.Identity}",
            .. new[] { "page.token", "database", "aws" }.Select(name => $"--from-file={stage.File(name)}"),
            $"--from-file=etcd-ca.pem={members.Certificates.AuthorityFile}",
            $"--from-file=etcd-client.pem={members.Certificates.CertificateFile}",
            $"--from-file=etcd-client.key={members.Certificates.KeyFile}",
        ];

    /// <summary>The image of the release, built on first use.</summary>
    public static Task<string> BuildImageAsync(CancellationToken cancellationToken) =>
        s_image.Value.WaitAsync(cancellationToken);

    /// <summary>Creates the namespace and the secret.</summary>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        File.WriteAllText(stage.File("page.token"), "a token of the lab, and of no value anywhere else");
        File.WriteAllText(stage.File("database"), database.ConnectionString);
        File.WriteAllText(stage.File("aws"), S3TestStores.OwnersProfile);
        (await plane.KubectlAsync("node1", ["create", "namespace", Space], cancellationToken)).Succeeded();
        await DoAsync(cancellationToken, ["create", "secret", "generic", "dr-keys", .. Secrets]);
    }

    /// <summary>
    /// Applies the manifests with a new bucket, so that a first backup is due at once. Waits until every instance is ready.
    /// </summary>
    /// <param name="manifests"><see cref="Alone"/> or <see cref="Several"/>.</param>
    public async Task ApplyAsync(string manifests, CancellationToken cancellationToken)
    {
        (await store.AskAsync(["mb", $"dr/{manifests}"], cancellationToken)).Succeeded();
        stage.Configure(settings => settings.InBucket(manifests, store.Endpoint));
        Write(manifests);
        // why another kubectl: the kustomize built into the lab's kubectl 1.20 is too old for these patches
        string[] build = ["kustomize", Folder, "--output", stage.File("manifests.yaml")];
        (await StockTools.RunAsync(StockTools.Kubectl, build, cancellationToken: cancellationToken)).Succeeded();
        await DoAsync(cancellationToken, "apply", "-f", stage.File("manifests.yaml"));
        const string Ready = "--output=jsonpath={.status.readyReplicas} of {.spec.replicas}";
        var all = manifests == Alone ? "1 of 1" : "2 of 2";
        await AwaitAsync(all, cancellationToken, "get", "deployment/dr-service", Ready);
    }

    /// <summary>Runs stock kubectl in the service's namespace, and returns its output.</summary>
    public async Task<string> DoAsync(CancellationToken cancellationToken, params string[] words) =>
        (await KubectlAsync(words, cancellationToken)).Succeeded().Output;

    /// <summary>Waits until kubectl prints that answer.</summary>
    public Task AwaitAsync(string answer, CancellationToken cancellationToken, params string[] question) =>
        Waiting.UntilAsync(
            $"'{answer}' is what kubectl answers to {string.Join(' ', question)}",
            Waiting.WaitTimeout,
            async token =>
                await KubectlAsync(question, token) is { ExitCode: 0, Output: var message } && message == answer,
            cancellationToken
        );

    /// <summary>
    /// Starts an etcd endpoint that accepts connections but never responds. While it runs, no backup of <see cref="Several"/> finishes.
    /// </summary>
    public RunningProgram HoldBackups(RealMachines machines) =>
        machines.Start(new ProgramCall(StockTools.Python, stage.Folder, ["-c", Silence]));

    /// <summary>The machine whose pod is running a backup of <see cref="Several"/>, according to the lease.</summary>
    public async Task<string> FindBusyAsync(CancellationToken cancellationToken)
    {
        string[] read = ["cat", $"{Leases}000000000001.json"];
        await Waiting.UntilAsync(
            "a pod makes a backup",
            Waiting.WaitTimeout,
            async token => (await store.AskAsync(read, token)).ExitCode == 0,
            cancellationToken
        );
        var lease = JsonNode.Parse((await store.AskAsync(read, cancellationToken)).Succeeded().Output)!;
        return lease["holder"]!["host"]!.GetValue<string>();
    }

    /// <summary>Simulates five minutes without a lease renewal.</summary>
    public async Task LetLeaseEndAsync(CancellationToken cancellationToken) =>
        (await store.AskAsync(["rm", "--recursive", "--force", Leases], cancellationToken)).Succeeded();

    private static async Task<string> MakeImageAsync()
    {
        // The manifests name this tag.
        var built = await BuiltRelease.BuildImageAsync(CancellationToken.None);
        (await StockTools.RunAsync("docker", ["tag", built, Image])).Succeeded();
        return Image;
    }

    private Task<ToolResult> KubectlAsync(string[] words, CancellationToken cancellationToken) =>
        plane.KubectlAsync("node1", ["--request-timeout=0", "--namespace", Space, .. words], cancellationToken);

    private void Write(string manifests)
    {
        Directory.CreateDirectory(Folder);
        foreach (var folder in new[] { Alone, Several })
        {
            Directory.CreateDirectory(stage.File(folder));
            foreach (var file in Directory.GetFiles(Path.Combine(s_manifests, folder)))
            {
                File.Copy(file, stage.File($"{folder}/{Path.GetFileName(file)}"), overwrite: true);
            }
        }

        var configuration = stage.File($"{Alone}/dr.yaml");
        File.WriteAllText(configuration, Filled(File.ReadAllText(configuration), manifests));
        File.WriteAllText(Path.Combine(Folder, "kustomization.yaml"), Overlay(manifests));
        File.WriteAllText(Path.Combine(Folder, "volume.yaml"), Volume);
    }

    private string Filled(string text, string manifests)
    {
        var lines = text.Split('\n').ToList();
        Replace("- <https:", LabCluster.Endpoints.Split(',').Select(url => $"- {url}"));
        Replace("- <the recipient", [$"- {stage.Settings.Recipients[0]}"]);
        Replace("where: <", ["where: on the machines of the lab"]);
        Replace("proven: <", [$"proven: {TimeProvider.System.GetUtcNow():yyyy-MM-dd}"]);
        Replace("prefix:", []);
        Replace("s3:", stage.Settings.Store);
        Replace("bucket:", []);
        Replace("region:", []);
        if (manifests == Several)
        {
            Replace("#database:", ["database: keys/database", "takeOver: 30s"]);
            // why: a backup waits for each endpoint, and this one is for HoldBackups
            string[] retrying = ["connectTimeout: 10m", "callTimeout: 10m"];
            Replace("endpoints:", [.. retrying, "endpoints:", $"  - https://{Lab.Outside}:2379"]);
        }

        return string.Join('\n', lines);

        void Replace(string begin, IEnumerable<string> words)
        {
            var index = lines.FindIndex(line => line.TrimStart().StartsWith(begin, StringComparison.Ordinal));
            var indent = lines[index][..^lines[index].TrimStart().Length];
            lines.RemoveAt(index);
            lines.InsertRange(index, words.Select(word => indent + word));
        }
    }

    // why: the lab has no pod network, no kube-proxy and no volume provisioner
    private static string Overlay(string manifests) =>
        $"""
            resources: [../{manifests}, volume.yaml]
            patches:
              - target:
                  kind: Deployment
                patch: |-
                  - op: add
                    path: /spec/template/spec/hostNetwork
                    value: true
                  - op: add
                    path: /spec/template/spec/containers/0/env/-
                    value:
                      name: KUBERNETES_SERVICE_HOST
                      value: {Lab.Address("node1")}
                  - op: add
                    path: /spec/template/spec/containers/0/env/-
                    value:
                      name: KUBERNETES_SERVICE_PORT
                      value: "6443"
            """;

    private const string Volume = $$"""
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: dr-state}
        spec:
          capacity: {storage: 20Gi}
          accessModes: [ReadWriteOnce]
          hostPath: {path: {{State}}}
        """;
}
