using System.Text.RegularExpressions;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Chart;

/// <summary>Dr is installed with Helm alone, on nodes without sshd, and is then lost with its cluster.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class ChartJourneyTests : IAsyncDisposable
{
    private const string Keys =
        $"{ChartSite.Kubectl} get secrets dr-keys dr-node-access -o jsonpath='{{.items[*].data.signing\\.key}} {{.items[*].data.client}}'";

    private readonly KubeadmSite _site = new()
    {
        IsKept = Environment.GetEnvironmentVariable("DR_JOURNEY_KEEP") == "1",
    };
    private readonly ChartSite _chart;
    private readonly LabGitea _gitea;

    public ChartJourneyTests()
    {
        _chart = new(_site);
        _gitea = new(_site);
    }

    // One test, because the lab takes minutes to start.
    [Fact]
    public async Task Four_commands_protect_a_cluster_and_the_kit_brings_it_back()
    {
        await InstallAsync();
        await _chart.MoveToAsync("colleague", "rescue-kit.tar");
        await RollBackAsync();
        await UpgradeAsync();
        await JoinWorkerAsync();
        await UndoDeletionAsync();
        await LoseClusterAsync();
        await ContinueAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _site.PrintLogAsync("dr-system", "deploy/dr-service");
        _chart.Dispose();
        await _site.DisposeAsync();
    }

    private async Task InstallAsync()
    {
        await _site.CreateAsync("1", "--encrypt");
        await _gitea.InstallAsync();
        await _gitea.AddAsync("first");
        await PrepareAsync(1, 2);

        await _chart.StartAsync();

        var readme = await _chart.CreateIdentityAsync();
        await readme.RunNextAsync("helm install");

        await _chart.AwaitAsync("dr-restore status", "production: protected; 2 of 2 applications protected");
        await readme.RunNextAsync("dr-restore status");
        await _chart.AwaitAsync($"{ChartSite.InService} dr-restore status", "production: protected");
        var identity = await _chart.User.RunAsync("grep AGE-SECRET-KEY identity.age");
        var records = await _chart.User.RunAsync("helm -n dr-system get all dr");
        Assert.DoesNotMatch("PRIVATE KEY|AGE-SECRET-KEY", records);
        var secrets = await _chart.User.RunAsync(
            $"{ChartSite.Kubectl} get secrets -o go-template='{{{{range .items}}}}{{{{range .data}}}}{{{{base64decode .}}}}{{{{end}}}}{{{{end}}}}'"
        );
        Assert.Contains("AGE-SECRET-KEY", secrets, StringComparison.Ordinal);
        Assert.DoesNotContain(identity, secrets, StringComparison.Ordinal);
    }

    private async Task RollBackAsync()
    {
        var before = await _gitea.ReadStateAsync();
        var backup = await _chart.User.RunAsync(
            $"{ChartSite.InService} dr-service backup production --namespace gitea"
        );
        await _gitea.UpgradeAsync("version=2");
        await _gitea.AddAsync("second");
        var upgraded = await _gitea.ReadStateAsync();

        var report = await _chart.User.RunAsync($"{Command(backup)} --yes");

        Assert.Equal(before, await _gitea.ReadStateAsync());
        await _chart.User.RunAsync($"{Command(report)} --yes");
        Assert.Equal(upgraded, await _gitea.ReadStateAsync());

        static string Command(string output) => Regex.Matches(output, "dr-restore rollback .*")[^1].Value;
    }

    private async Task JoinWorkerAsync()
    {
        await _site.LabAsync("up", "3");
        await PrepareAsync(3);
        await _site.LabAsync("join", "3");
        await _site.LabAsync(
            "exec",
            Path.Combine(Path.GetDirectoryName(Lab.KubeadmScript)!, "application.sh"),
            "notes",
            "3",
            "local",
            "1"
        );

        await _chart.AwaitAsync(
            "dr-restore get latest volumes:notes/data-app-0/content --at now | sha256sum",
            await _site.LabAsync("ssh", "3", "sha256sum </srv/notes/content")
        );
    }

    private async Task UndoDeletionAsync()
    {
        var content = await _site.LabAsync("ssh", "3", "sha256sum </srv/notes/content");
        await _chart.User.RunAsync("kubectl delete namespace notes && kubectl delete pv notes");
        await _site.LabAsync("ssh", "3", "rm -r /srv/notes");

        var (_, report) = await _chart.TryAsync("dr-restore restore namespace/notes --before-deletion --yes");

        Assert.True(
            content == (await _site.TryAsync("ssh", "3", "sha256sum </srv/notes/content")).Output.Trim(),
            report
        );
    }

    // A new claim waits for the next scheduled backup, so this also makes that every minute.
    private async Task UpgradeAsync()
    {
        var keys = await _chart.User.RunAsync(Keys);

        await _chart.User.RunAsync(
            """
            helm -n dr-system upgrade dr dr-chart.tgz --reuse-values --set 'config.clusters[0].continuous.keep=8d,config.schedule.volumes=* * * * *' --wait --wait-for-jobs
            helm -n dr-system get values dr -o yaml >values.yaml
            helm -n dr-system template dr dr-chart.tgz -f values.yaml | kubectl apply -f -
            kubectl -n dr-system wait --for=condition=complete jobs --all --timeout=5m
            """
        );

        Assert.Equal(keys, await _chart.User.RunAsync(Keys));
        await _chart.AwaitAsync($"{ChartSite.InService} cat /etc/dr/dr.yaml", "8d");
        await _chart.AwaitAsync($"{ChartSite.InService} dr-service check", "volume node");
    }

    private async Task LoseClusterAsync()
    {
        await _gitea.AddAsync("last");
        await _chart.User.RunAsync($"{ChartSite.InService} dr-service backup production --namespace gitea");
        await _chart.AwaitAsync("dr-restore get latest volumes:gitea/gitea --at now | tar -t", "create-last");
        // One interval of continuous protection, and its upload.
        await Task.Delay(TimeSpan.FromSeconds(15), TimeProvider.System, TestContext.Current.CancellationToken);
        await _site.LoseAsync(4);
        await _chart.MoveToAsync("rescue", "rescue-kit.tar");
        await _site.LabAsync("init", "4");
        await _site.FetchKubeconfigAsync(4);
        await _site.LabAsync("load-image", "gitea", "4");
        await _site.LabAsync("load-image", "postgres", "4");
        await _site.StartDetachedDriverAsync();
        await _site.ApplyAsync("standard.yaml");
        await PrepareAsync(4);
        _gitea.Node = 4;
        await _gitea.InstallEmptyAsync("--set", "storageClass=standard");
    }

    private async Task ContinueAsync()
    {
        await _chart.User.RunAsync(_chart.HelmInstall());
        var (_, refusal) = await _chart.TryAsync("dr-service kit --release dr-system/dr");
        Assert.Contains("already has points of production", refusal, StringComparison.Ordinal);

        var init = await _chart.User.RunAsync("dr-service init --kit rescue-kit.tar --name production");
        // Only the first point of the new cluster tells Dr where the logs of the old one end.
        await _chart.AwaitAsync($"{ChartSite.InService} dr-restore status -n gitea --json || true", "--data-only");
        await _chart.User.RunAsync(
            Regex.Match(init, "dr-restore restore namespace/gitea --data-only [^#]*").Value + "--yes"
        );

        Assert.True(await _gitea.LogsInAsync());
        Assert.Equal(
            ["create-first", "create-last", "create-second"],
            (await _gitea.ListAsync()).Where(name => name.StartsWith("create-", StringComparison.Ordinal))
        );
        await _chart.AwaitAsync(
            $"{ChartSite.InService} dr-service backup production --namespace gitea",
            "gitea/postgres"
        );
    }

    private async Task PrepareAsync(params int[] machines)
    {
        foreach (var machine in machines)
        {
            await ChartSite.ImportImageAsync(_site, machine);
            await _site.LabAsync("stop-sshd", $"{machine}");
            Assert.NotEqual(
                0,
                (await _site.TryAsync("exec", "ssh", $"root@{KubeadmSite.Addresses(machine)}", "true")).ExitCode
            );
        }
    }
}
