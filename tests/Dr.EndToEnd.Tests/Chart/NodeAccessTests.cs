using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Chart;

/// <summary>The DaemonSet of the chart on a node without sshd, on its bad days.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class NodeAccessTests : IAsyncDisposable
{
    private const string Upgrade = "helm -n dr-system upgrade dr dr-chart.tgz --reuse-values";
    private const string Kit = "dr-service kit --release dr-system/dr --from identity.age";
    private const string Check = $"{ChartSite.InService} dr-service check";

    private readonly KubeadmSite _site = new()
    {
        IsKept = Environment.GetEnvironmentVariable("DR_JOURNEY_KEEP") == "1",
    };
    private readonly ChartSite _chart;

    public NodeAccessTests() => _chart = new(_site);

    // One test, because the lab takes minutes to start.
    [Fact]
    public async Task The_pod_admits_only_Dr_and_may_be_deleted_at_any_time()
    {
        await _site.CreateAsync("1");
        await ChartSite.ImportImageAsync(_site, 1);
        await _site.LabAsync("stop-sshd", "1");
        await _chart.StartAsync();

        await InstallAgainstObstaclesAsync();
        await DeleteDuringPauseAsync();
        await AssertRefusedAsync("client", "Permission denied");
        await AssertRefusedAsync("host.pub", "Host key verification failed|IDENTIFICATION HAS CHANGED");
        await LoseKeysAsync();
        await ServeOutsideAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _site.PrintLogAsync("dr-system", "daemonset/dr-node-access");
        _chart.Dispose();
        await _site.DisposeAsync();
    }

    private async Task InstallAgainstObstaclesAsync()
    {
        await _chart.User.RunAsync(
            """
            kubectl create namespace dr-system
            kubectl label namespace dr-system pod-security.kubernetes.io/enforce=restricted
            """
        );
        await _chart.CreateIdentityAsync();
        await _chart.User.RunAsync(_chart.HelmInstall());

        var (code, forbidden) = await _chart.TryAsync(Kit);

        Assert.Equal(1, code);
        Assert.Contains("Pod Security forbids", forbidden, StringComparison.Ordinal);
        await _chart.User.RunAsync(
            string.Join('\n', forbidden.Split('`').Where(part => part.StartsWith("kubectl ", StringComparison.Ordinal)))
        );
        await _chart.User.RunAsync($"{Upgrade} --set persistence.enabled=true");
        Assert.Contains("no default storage class", (await _chart.TryAsync(Kit)).Output, StringComparison.Ordinal);
        await _chart.User.RunAsync($"{Upgrade} --set persistence.enabled=false --wait --wait-for-jobs");
        await _chart.AwaitAsync($"{ChartSite.InService} dr-restore status || true", "no rescue kit was written");
        await _chart.User.RunAsync(Kit);
    }

    private async Task DeleteDuringPauseAsync()
    {
        const string Pause = "config.clusters[0].volumes.pause[0]";
        await _chart.User.RunAsync(
            $"{Upgrade} --set '{Pause}.namespace=busy,{Pause}.timeout=1m' --wait --wait-for-jobs"
        );
        await _site.ApplyAsync("busy.yaml");
        await _chart.AwaitAsync(
            $"{ChartSite.InService} dr-service backup production --namespace busy || true",
            "paused for the backup"
        );
        await _chart.AwaitAsync($"{ChartSite.InService} dr-service backup production", "stored");
        var files = await ListLeftAsync();

        var output = await _chart.User.RunAsync(
            $"export -f kubectl; {Path.Combine(Lab.Root, "tests/Dr.EndToEnd.Tests/Chart/delete-during-pause.sh")}"
        );

        Assert.Matches(
            "(?s)before the deletion: FROZEN.*after the deletion: THAWED.*continuing with a new one.*paused for the backup",
            output
        );
        Assert.DoesNotContain("has ended with", output, StringComparison.Ordinal);
        Assert.Equal(files, await ListLeftAsync());
        await _chart.User.RunAsync("kubectl -n busy scale statefulset app --replicas=0");
    }

    private Task<string> ListLeftAsync() =>
        _site.LabAsync("ssh", "1", "find /var/lib/dr /run/dr-node /srv/busy | sort; pgrep -l 'dr-node|restic' || true");

    /// <summary>Gives Dr another key, or another host key to expect. The pods keep theirs.</summary>
    private async Task AssertRefusedAsync(string entry, string refusal)
    {
        await _chart.AwaitAsync(Check, "volume node");
        await _chart.User.RunAsync(
            $$$"""
            rm -f other other.pub && ssh-keygen -q -t ed25519 -N '' -f other
            set_entry() { kubectl -n dr-system patch secret dr-node-access -p "{\"data\": {\"{{{entry}}}\": \"$1\"}}"; }
            saved="$(kubectl -n dr-system get secret dr-node-access -o go-template='{{index .data "{{{entry}}}"}}')"
            set_entry "$(base64 -w0 other{{{Path.GetExtension(entry)}}})"
            """
        );

        var (code, output) = await _chart.TryAsync(Check);

        Assert.NotEqual(0, code);
        Assert.Matches(refusal, output.ReplaceLineEndings(" "));
        await _chart.User.RunAsync("set_entry \"$saved\"");
    }

    private async Task LoseKeysAsync()
    {
        await _chart.User.RunAsync($"{ChartSite.Kubectl} delete secret dr-keys && {Upgrade}");

        Assert.Contains("already has points", (await _chart.TryAsync(Kit)).Output, StringComparison.Ordinal);
        Assert.Equal(
            "Pending",
            await _chart.User.RunAsync(
                $"{ChartSite.Kubectl} get pods -l app=dr-service -o 'jsonpath={{.items[*].status.phase}}'"
            )
        );
        await _chart.User.RunAsync("dr-service init --kit rescue-kit.tar");
        await _chart.AwaitAsync($"{ChartSite.InService} dr-service backup production --namespace default", "data-db-0");
        await _chart.User.RunAsync("dr-restore get latest volumes:default/data-db-0/files/random --at now >/dev/null");
    }

    private async Task ServeOutsideAsync()
    {
        await _chart.User.RunAsync(
            $"""
            {Upgrade} --set nodeAccess.only=true --wait
            dr-service init --discover --daemonset dr-system/dr-node-access --name outside --store-directory points --to outside/dr.yaml --yes
            dr-service backup outside --config outside/dr.yaml
            """
        );

        Assert.Equal(
            await _site.LabAsync("ssh", "1", "sha256sum </srv/data/files/random"),
            await _chart.User.RunAsync(
                "dr-restore get latest volumes:default/data-db-0/files/random --config outside/dr.yaml -q | sha256sum"
            )
        );
    }
}
