using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>
/// The cluster of <c>deploy/lab/kubeadm/layouts.sh</c>, with an admission webhook and no control-plane endpoint. The control plane node1
/// and the worker node5 are lost, and node7 and node8 replace them. The worker node6 survives.
/// </summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class KubeadmUntidyTests : IAsyncDisposable
{
    private const string SecondSocket =
        "mkdir /run/crio; setsid socat UNIX-LISTEN:/run/crio/crio.sock,fork /dev/null >/dev/null 2>&1 </dev/null &";

    private readonly KubeadmSite _site = new();

    [Fact]
    public async Task It_is_rebuilt_after_a_kill_of_the_run_and_works_after_a_power_cut()
    {
        await _site.CreateAsync("1", "--no-endpoint", "--untidy", "--webhook");
        await _site.KubectlAsync("create", "configmap", "network", "--from-literal=k8sServiceHost=10.78.0.11");
        await _site.KubectlAsync(
            "run",
            "bare",
            "--image=lab.invalid/busybox:1",
            """--overrides={"spec":{"nodeName":"node5"}}""",
            "--",
            "sleep",
            "1000000"
        );
        await _site.ProtectAsync();
        var (webhooks, survivor) = (await WebhooksAsync(), await SurvivorAsync());
        await _site.LabAsync("wipe", "1", "5");
        await _site.LabAsync("endpoint", "7");
        await _site.LabAsync("up", "7", "8");
        await _site.LabAsync("ssh", "7", $"mkdir /etc/proxy; echo prepared >/etc/proxy/prepared.conf; {SecondSocket}");
        await _site.LabAsync("ssh", "8", SecondSocket);

        (
            await _site.RunAsync(
                $"dr-restore inventory latest --control-planes {KubeadmSite.Addresses(7)} --workers {KubeadmSite.Addresses(8)} --to new.yaml"
            )
        ).AssertExitCode(0);
        (
            await _site.RunAsync(
                "dr-restore run latest --inventory new.yaml --rehearsal --in-place --accept rehearsal.source-reachable --yes"
            )
        ).AssertError(1, "node6 is already a node");
        // As after an earlier restore onto a machine that was then given up.
        await _site.LabAsync("ssh", "6", "sed -i s/10.78.0.11/10.78.0.12/ /etc/kubernetes/kubelet.conf");
        await _site.KillAfterAsync("dr-restore run latest --inventory new.yaml --yes", "kubeadm/join@node7");
        Assert.NotEqual(webhooks, await WebhooksAsync());
        var report = (await _site.RunAsync($"dr-restore resume {_site.NewestRun} --json")).AssertExitCode(3).Json;

        AssertFindings(report);
        Assert.Equal("node6 node7 node8", await _site.NodesAsync());
        Assert.Equal((webhooks, survivor), (await WebhooksAsync(), await SurvivorAsync()));
        await AssertMachinesHaveTheirOwnSettingsAsync();
        await AssertApiServerIsAsCapturedAsync();
        await _site.AssertWorkloadAnswersAsync();
        await _site.LabAsync("off", "6", "7", "8");
        await _site.LabAsync("up", "6", "7", "8");
        Assert.EndsWith(" lab-word", await _site.EventuallyAsync("check"), StringComparison.Ordinal);
        await _site.EventuallyAsync("kubectl", "create", "configmap", "allowed");
        await _site.LabAsync(
            "ssh",
            "7",
            "kubectl --kubeconfig /etc/kubernetes/admin.conf create configmap forbidden 2>&1 | grep 'denied the request'"
        );
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private static void AssertFindings(JsonNode report)
    {
        var findings = report["findings"]!
            .AsArray()
            .ToLookup(finding => $"{finding!["code"]} {finding["subject"]}", finding => $"{finding!["message"]}");

        Assert.Equal(["kubeadm.pod-lost default/bare"], RebuildReport.Problems(report));
        Assert.Single(findings["kubeadm.node-removed node1"]);
        Assert.Single(findings["kubeadm.node-removed node5"]);
        Assert.Single(findings["kubeadm.webhook-suspended guard"]);
        Assert.Contains("prepared.conf", findings["kubeadm.file-kept node7"].Single(), StringComparison.Ordinal);
        Assert.Contains(
            "default/network",
            findings["kubeadm.old-address 10.78.0.11"].Single(),
            StringComparison.Ordinal
        );
        Assert.Equal(
            ("passed", 3),
            ((string?)report["kubeadm"]!["probe"], (int)report["kubeadm"]!["kubelets"]!["ready"]!)
        );
    }

    private Task<string> WebhooksAsync() =>
        _site.KubectlAsync("get", "validatingwebhookconfiguration", "guard", "-o", "jsonpath={.webhooks}");

    // Its static pod keeps its process.
    private Task<string> SurvivorAsync() =>
        _site.LabAsync("ssh", "6", "pgrep -o -x sleep && cat /var/lib/kubelet/config.yaml /etc/default/kubelet");

    private async Task AssertMachinesHaveTheirOwnSettingsAsync()
    {
        const string Settings =
            "echo $(grep maxPods /var/lib/kubelet/config.yaml; pgrep -a kubelet | grep -o 'max-open-files=[0-9]*'; cat /etc/proxy/*.conf)";

        Assert.Equal("maxPods: 201 max-open-files=100001 node1 prepared", await _site.LabAsync("ssh", "7", Settings));
        Assert.Equal("maxPods: 205 max-open-files=100005 node5 captured", await _site.LabAsync("ssh", "8", Settings));
        foreach (var node in new[] { "node6", "node7", "node8" })
        {
            Assert.Equal(
                node,
                await _site.KubectlAsync("-n", "kube-system", "exec", $"proxy-{node}", "--", "hostname")
            );
        }
    }

    private async Task AssertApiServerIsAsCapturedAsync()
    {
        const string Connect = "openssl s_client -connect 10.78.0.17:6443 -verify_return_error";

        await _site.LabAsync(
            "ssh",
            "7",
            $"""
            set -e
            {Connect} -CAfile /etc/kubernetes/ssl/ca.crt -verify_hostname api.example.org </dev/null
            {Connect} -CAfile /etc/sni/tls.crt -servername sni.lab </dev/null
            printf 'GET /readyz HTTP/1.0\r\n\r\n' | {Connect} -CAfile /etc/kubernetes/ssl/ca.crt -quiet | grep '401 Unauthorized'
            grep -e --service-account-issuer=https://10.78.0.11:6443 /etc/kubernetes/manifests/kube-apiserver.yaml
            grep burst /etc/limits/events.yaml
            """
        );
    }
}
