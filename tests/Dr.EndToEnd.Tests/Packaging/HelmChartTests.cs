using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Packaging;

/// <summary>deploy/helm, installed by stock Helm into the kubeadm lab.</summary>
[Collection(KubeadmLane.Name)]
[Slow]
public sealed class HelmChartTests : IAsyncDisposable
{
    private const string Space = "backup";

    // The lab has no storage class.
    private const string Volume = """
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: dr-state}
        spec: {capacity: {storage: 20Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /srv/dr-state}}
        """;

    private readonly KubeadmSite _site = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string LabName => _site.Environment["DR_LAB"];

    private string Disk => $"{Lab.Labs}/{LabName}/node1/root";

    [Fact]
    public async Task The_installed_chart_makes_and_proves_a_backup_with_an_account_that_cannot_read_secrets()
    {
        await BuiltRelease.BuildAsync(Cancellation);
        var image = await PodSite.BuildImageAsync(Cancellation);
        await StartClusterAsync(image);
        await using var stage = Stage.Create([]);
        await CreateSecretAsync(stage);
        await File.WriteAllTextAsync(
            _site.File("values.yaml"),
            Values(image, stage.Settings.Recipients[0]),
            Cancellation
        );

        await HelmAsync(
            "install",
            "dr",
            Path.Combine(Lab.Root, "deploy/helm"),
            "--values",
            _site.File("values.yaml"),
            "--wait"
        );

        JsonNode? point = null;
        await Waiting.UntilAsync(
            "the pod has made a point and proven it",
            Waiting.WaitTimeout,
            async _ => (string?)(point = await NewestPointAsync())?["state"] == "proven",
            Cancellation
        );
        Assert.Equal(
            ["etcd", "objects"],
            point!["sources"]!.AsArray().GetValues<string>().Order(StringComparer.Ordinal)
        );
        Assert.Equal(
            ("yes", "no", "no"),
            (await CanAsync("list pods"), await CanAsync("list secrets"), await CanAsync("delete pods"))
        );
        await HelmAsync("uninstall", "dr");
        Assert.True(File.Exists($"{Disk}/srv/points/prod/points/{point["id"]}/manifest.json"));
        await _site.KubectlAsync("-n", Space, "get", "secret", "dr-keys");
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private static string Values(string image, string recipient) =>
        $$"""
            image: {repository: {{image.Split(':')[0]}}, tag: {{image.Split(':')[1]}}, pullPolicy: Never}
            config:
              clusters:
                - name: prod
                  etcd:
                    endpoints: ["https://{{KubeadmSite.Addresses(1)}}:2379"]
                    tls: {ca: keys/etcd-ca.pem, certificate: keys/etcd-client.pem, key: keys/etcd-client.key}
                  objects: {inCluster: true}
                  recipients: [{{recipient}}]
              store:
                file: {directory: /points}
            extraVolumes:
              - name: points
                hostPath: {path: /srv/points}
            extraVolumeMounts: [{name: points, mountPath: /points}]
            """;

    private async Task StartClusterAsync(string image)
    {
        await Lab.SweepAsync(Cancellation);
        Lab.Own(LabName);
        await _site.LabAsync("cluster", "1");
        await File.WriteAllTextAsync(
            _site.File("admin.conf"),
            await ShellAsync("cat /etc/kubernetes/admin.conf"),
            Cancellation
        );
        string[] save = ["save", "--output", $"{Disk}/root/dr.tar", image];
        (await StockTools.RunAsync("docker", save, cancellationToken: Cancellation)).Succeeded();
        await ShellAsync(
            "ctr -n k8s.io images import /root/dr.tar && install -d -o 10001 -g 10001 /srv/dr-state /srv/points"
        );
        await File.WriteAllTextAsync($"{Disk}/root/volume.yaml", Volume, Cancellation);
        await _site.KubectlAsync("apply", "-f", "/root/volume.yaml");
    }

    private async Task CreateSecretAsync(Stage stage)
    {
        var keys = Directory.CreateDirectory($"{Disk}/root/keys").FullName;
        File.Copy(stage.File("keys/signing.key"), $"{keys}/signing.key");
        File.Copy(stage.TrustedKey, $"{keys}/signing.pub.pem");
        File.Copy(stage.Identity, $"{keys}/prover.age");
        await ShellAsync(
            """
            set -e; cd /root/keys; pki=/etc/kubernetes/pki
            cp $pki/etcd/ca.crt etcd-ca.pem; cp $pki/apiserver-etcd-client.crt etcd-client.pem; cp $pki/apiserver-etcd-client.key etcd-client.key
            head -c 32 /dev/urandom | base64 >page.token
            """
        );
        await _site.KubectlAsync("create", "namespace", Space);
        await _site.KubectlAsync("-n", Space, "create", "secret", "generic", "dr-keys", "--from-file=/root/keys");
    }

    private Task HelmAsync(params string[] arguments) => _site.HelmAsync(["--namespace", Space, .. arguments]);

    private async Task<JsonNode?> NewestPointAsync()
    {
        var list = await _site.KubectlAsync(
            "-n",
            Space,
            "exec",
            "deploy/dr-service",
            "--",
            "dr-restore",
            "list",
            "--json"
        );
        return JsonNode.Parse(list)!["points"]!.AsArray().FirstOrDefault();
    }

    private Task<string> CanAsync(string action) =>
        ShellAsync(
            $"kubectl --kubeconfig /etc/kubernetes/admin.conf auth can-i {action} -A --as system:serviceaccount:{Space}:dr-export; true"
        );

    private Task<string> ShellAsync(string script) => _site.LabAsync("ssh", "1", script);
}
