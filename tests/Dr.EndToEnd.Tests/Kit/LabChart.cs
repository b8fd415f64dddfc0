using Dr.EndToEnd.Tests.Packaging;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>deploy/helm on machine 1 of the kubeadm lab, with its store in /srv/points.</summary>
/// <param name="space">An existing namespace.</param>
internal sealed class LabChart(KubeadmSite site, string space)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public string Chart { get; init; } = BuiltRelease.Chart;

    private string Disk => site.DiskOf(1);

    /// <param name="more">One more line for the cluster in dr.yaml. The key <c>keys/ssh.key</c> logs in to the nodes as root.</param>
    /// <param name="values">More values of the chart, as YAML.</param>
    public async Task InstallAsync(string more = "", string values = "")
    {
        var image = await BuiltRelease.BuildImageAsync(Cancellation);
        await PrepareNodeAsync();
        await using var stage = Stage.Create([]);
        await CreateSecretAsync(stage);
        await File.WriteAllTextAsync(
            site.File("values.yaml"),
            $"{Values(image, stage.Settings.Recipients[0], more)}\n{values}",
            Cancellation
        );

        await site.HelmAsync(
            "--namespace",
            space,
            "install",
            "dr",
            Chart,
            "--values",
            site.File("values.yaml"),
            "--wait"
        );
    }

    private static string Values(string image, string recipient, string more) =>
        $$"""
            image: {repository: {{image.Split(':')[0]}}, tag: "{{image.Split(':')[1]}}", pullPolicy: Never}
            config:
              clusters:
                - name: prod
                  etcd:
                    endpoints: ["https://{{KubeadmSite.Addresses(1)}}:2379"]
                    tls: {ca: keys/etcd-ca.pem, certificate: keys/etcd-client.pem, key: keys/etcd-client.key}
                  objects: {inCluster: true}
                  recipients: [{{recipient}}]
                  {{more}}
              store:
                file: {directory: /points}
            extraVolumes:
              - name: points
                hostPath: {path: /srv/points}
            extraVolumeMounts:
              - {name: points, mountPath: /points}
              - {name: keys, mountPath: /etc/ssh/ssh_known_hosts, subPath: known_hosts}
            """;

    private async Task PrepareNodeAsync()
    {
        await ChartSite.ImportImageAsync(site, 1);
        await ChartSite.AddStateVolumeAsync(site);
        await ShellAsync("install -d -o 10001 -g 10001 /srv/points");
    }

    private async Task CreateSecretAsync(Stage stage)
    {
        var keys = Directory.CreateDirectory($"{Disk}/root/keys").FullName;
        File.Copy(stage.File("keys/signing.key"), $"{keys}/signing.key");
        File.Copy(stage.TrustedKey, $"{keys}/signing.pub.pem");
        File.Copy(stage.Identity, $"{keys}/prover.age");
        var ssh = site.Environment["XDG_RUNTIME_DIR"];
        File.Copy($"{ssh}/id", $"{keys}/ssh.key");
        File.Copy($"{ssh}/known_hosts", $"{keys}/known_hosts");
        await ShellAsync(
            """
            set -e; cd /root/keys; pki=/etc/kubernetes/pki
            cp $pki/etcd/ca.crt etcd-ca.pem; cp $pki/apiserver-etcd-client.crt etcd-client.pem; cp $pki/apiserver-etcd-client.key etcd-client.key
            head -c 32 /dev/urandom | base64 >page.token
            """
        );
        await site.KubectlAsync("-n", space, "create", "secret", "generic", "dr-keys", "--from-file=/root/keys");
    }

    private Task<string> ShellAsync(string script) => site.LabAsync("ssh", "1", script);
}
