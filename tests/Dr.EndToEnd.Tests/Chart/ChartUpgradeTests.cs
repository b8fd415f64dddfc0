using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Packaging;
using Dr.Pipelines.Age;
using Dr.Randomness;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Chart;

/// <summary>A release with its own keys and configuration, from the chart of 386cf6da to the present one.</summary>
[Collection(KubeadmLane.Name)]
[Slow]
public sealed class ChartUpgradeTests : IAsyncDisposable
{
    private const string Space = "backup";

    private readonly KubeadmSite _site = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_upgrade_keeps_the_backups_and_gains_no_privilege_until_a_recipient_is_set()
    {
        await _site.CreateAsync("1");
        await _site.KubectlAsync("create", "namespace", Space);

        await new LabChart(_site, Space) { Chart = await UnpackReleasedChartAsync() }.InstallAsync();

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
        var rights = await ListRightsAsync();
        var key = await ReadSigningKeyAsync();

        await HelmAsync("upgrade", "dr", BuiltRelease.Chart, "--reuse-values", "--wait");

        Assert.Equal(rights, await ListRightsAsync());
        Assert.Equal(
            ("yes", "no", "no"),
            (await CanAsync("list pods"), await CanAsync("list secrets"), await CanAsync("delete pods"))
        );
        Assert.Equal("", await _site.KubectlAsync("-n", Space, "get", "daemonsets,jobs,cronjobs", "-o", "name"));
        await _site.EventuallyAsync(
            "kubectl",
            "-n",
            Space,
            "exec",
            "deploy/dr-service",
            "--",
            "dr-service",
            "backup",
            "prod"
        );

        await SetRecipientAsync();

        Assert.Equal(key, await ReadSigningKeyAsync());
        Assert.Equal("no", await CanAsync("list secrets"));
        await _site.EventuallyAsync(
            "kubectl",
            "-n",
            Space,
            "exec",
            "deploy/dr-service",
            "--",
            "grep",
            "daemonSet",
            "/etc/dr/dr.yaml"
        );
        await _site.EventuallyAsync(
            "kubectl",
            "-n",
            Space,
            "exec",
            "deploy/dr-service",
            "--",
            "dr-service",
            "backup",
            "prod"
        );
        Assert.Equal(
            ["etcd", "kubeadm", "objects", "volumes"],
            (await NewestPointAsync())!["sources"]!.AsArray().GetValues<string>().Order(StringComparer.Ordinal)
        );

        await HelmAsync("uninstall", "dr");
        Assert.True(File.Exists($"{_site.DiskOf(1)}/srv/points/prod/points/{point["id"]}/manifest.json"));
        await _site.KubectlAsync("-n", Space, "get", "secret", "dr-keys");
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private Task HelmAsync(params string[] arguments) => _site.HelmAsync(["--namespace", Space, .. arguments]);

    private async Task<string> UnpackReleasedChartAsync()
    {
        var unpack = $"git -C '{Lab.Root}' archive 386cf6da deploy/helm deploy/prometheus | tar -x -C '{_site.Folder}'";
        (await StockTools.RunAsync("sh", ["-c", unpack], cancellationToken: Cancellation)).Succeeded();
        return _site.File("deploy/helm");
    }

    private async Task SetRecipientAsync()
    {
        using var recovery = Identity.New(new SystemRandomSource());
        await HelmAsync(
            "upgrade",
            "dr",
            BuiltRelease.Chart,
            "--reuse-values",
            $"--set=recipient={recovery.Recipient}",
            """--set-json=extraVolumeMounts=[{"name": "points", "mountPath": "/points"}]""",
            "--wait",
            "--wait-for-jobs"
        );
    }

    private Task<string> ReadSigningKeyAsync() =>
        _site.KubectlAsync("-n", Space, "get", "secret", "dr-keys", "-o", @"jsonpath={.data.signing\.key}");

    private Task<string> ListRightsAsync() =>
        _site.KubectlAsync("-n", Space, "auth", "can-i", "--list", $"--as=system:serviceaccount:{Space}:dr-export");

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
