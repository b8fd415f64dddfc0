using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The packaged service, and a kubeadm cluster that changes after its discovery.</summary>
[Slow]
public sealed class RediscoveryTests : IAsyncDisposable
{
    private const string Discover = "dr-service init --discover --kubeconfig admin.conf --yes";

    private const string Kept =
        "cd /etc/dr; sha256sum keys/signing.* keys/prover.age keys/export.kubeconfig; grep -c 'owner.s comment' dr.yaml";

    private readonly KubeadmSite _site = new();
    private readonly PackagedMachine _machine;

    public RediscoveryTests() => _machine = new(_site, 7);

    private GuideReader Root => _machine.Reader;

    [Fact]
    public async Task A_new_worker_with_a_claim_is_protected_after_one_command()
    {
        await InstallAsync();
        var before = await Root.RunAsync(Kept);
        var certificate = await Root.RunAsync("cat /etc/dr/keys/etcd-client.pem");
        await _site.LabAsync("up", "2");
        await _site.LabAsync("join", "2");
        await _machine.PrepareAsync();
        await RunScriptAsync("add-claim-and-type.sh");
        await AwaitStatusAsync("names the claim", "grep -q 'volumes.not-captured office/files'");

        await Root.RunAsync(Discover);

        await AwaitStatusAsync("has its files", "grep -qE '^ *office .* 7 B'");
        Assert.Equal(
            "orders",
            await Root.RunAsync("dr-restore get latest volumes:office/files/text --at now -q 2>/dev/null")
        );
        Assert.Equal(before, await Root.RunAsync(Kept));
        Assert.NotEqual(certificate, await Root.RunAsync("cat /etc/dr/keys/etcd-client.pem"));
        var backup = JsonNode.Parse(
            await Root.RunAsync("as-dr-service dr-service backup production --json 2>/dev/null")
        )!;
        Assert.DoesNotContain("type-unlisted", $"{backup["findings"]}", StringComparison.Ordinal);

        await AssertReaderIsConfinedAsync();
        await AssertChangedKeyIsNotTrustedAsync();
    }

    [Fact]
    public async Task A_unit_that_was_enabled_too_early_gets_all_keys_and_takes_no_second_cluster()
    {
        await _site.CreateAsync("1");
        await _machine.PrepareAsync();
        await Root.RunAsync(
            "apt-get install -y ./dr-linux-x64.deb; scp 10.78.0.11:/etc/kubernetes/admin.conf .; ! systemctl enable --now dr-service"
        );

        await Root.RunAsync($"{Discover} --service --store-directory /mnt/recovery-points");

        await AwaitStatusAsync("has the application", "grep -q '1 of 1 application protected'");
        Assert.Contains(
            "cannot add the cluster 'second'",
            await Root.RunAsync($"! {Discover} --service --name second"),
            StringComparison.Ordinal
        );
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private async Task InstallAsync()
    {
        await _site.CreateAsync("1");
        await _machine.PrepareAsync();
        await Root.RunAsync(
            $$"""
            apt-get install -y ./dr-linux-x64.deb
            scp 10.78.0.11:/etc/kubernetes/admin.conf .; install -D -m 600 admin.conf .kube/config
            {{Discover}} --service --store-directory /mnt/recovery-points
            echo "schedule: {proof: never, prune: never, check: never, drill: never}  # the owner's comment" >>/etc/dr/dr.yaml
            as-dr-service dr-service backup production
            systemctl enable --now dr-service
            """
        );
    }

    private async Task AssertReaderIsConfinedAsync()
    {
        var output = await RunScriptAsync("try-reader-pods.sh");
        Assert.Equal("yes no no no no no no no", output.ReplaceLineEndings(" "));
    }

    private async Task AssertChangedKeyIsNotTrustedAsync()
    {
        await _site.LabAsync("ssh", "2", "rm /etc/ssh/ssh_host_*; ssh-keygen -A; systemctl restart ssh");
        var refused = await Root.RunAsync($" {Discover} || echo exit $?");
        Assert.Matches("(?s)may be another machine.*exit 3$", refused);
        Assert.EndsWith(
            "failed",
            await Root.RunAsync("as-dr-service dr-service backup production --namespace office || echo failed"),
            StringComparison.Ordinal
        );

        await Root.RunAsync($"ssh-keygen -R 10.78.0.12; ssh-keyscan 10.78.0.12 >>.ssh/known_hosts; {Discover}");

        await Root.RunAsync("systemctl stop dr-service; as-dr-service dr-service backup production --namespace office");
    }

    private Task<string> RunScriptAsync(string name) =>
        Root.RunAsync(File.ReadAllText(Path.Combine(Lab.Root, "tests/Dr.EndToEnd.Tests/Kit", name)));

    private Task AwaitStatusAsync(string what, string filter) =>
        Waiting.UntilAsync(
            $"the status {what}",
            Waiting.WaitTimeout,
            async _ =>
                await Root.RunAsync(
                    $"sleep 3; dr-restore status >status || true; if <status {filter}; then echo yes; fi"
                ) == "yes",
            TestContext.Current.CancellationToken
        );
}
