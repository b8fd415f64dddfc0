using Dr.EndToEnd.Tests.Journey;
using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing;
using Dr.Testing.Runbooks;

namespace Dr.EndToEnd.Tests;

/// <summary>A site is lost, and its applications move to a cluster with other nodes, another storage class and a newer Kubernetes.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class RunbookNewClusterTests : IAsyncDisposable
{
    private const string Protect = "Protect the new cluster";
    private const string Generated = "generatePassword=true";

    private static readonly TimeSpan s_maxLoss = TimeSpan.FromSeconds(15);

    private readonly KubeadmSite _site = new()
    {
        HasApiServer = true,
        IsKept = Environment.GetEnvironmentVariable("DR_JOURNEY_KEEP") == "1",
    };
    private readonly IReadOnlyList<RunbookStep> _steps = RunbookPage
        .Read(Path.Combine(Workstation.Pages, "new-cluster.md"))
        .Steps;
    private readonly LabGitea _gitea;
    private readonly LabBlog _blog;
    private Dictionary<string, DateTimeOffset> _issues = [];
    private DateTimeOffset _lostAt;

    public RunbookNewClusterTests() => (_gitea, _blog) = (new(_site), new(_site));

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    // One test, because the lab takes minutes to start.
    [Fact]
    public async Task Two_commands_bring_the_applications_back_before_and_after_the_new_cluster_is_protected()
    {
        await LoseSiteAsync();

        await ReplaceClusterAsync(3, 4);
        var stored = await ListStoreAsync();
        await FollowAsync(step => step.Part == "Restore");
        Assert.Equal(stored, await ListStoreAsync());
        await AssertRestoredAsync();
        Assert.DoesNotContain(
            "do NOT have their data",
            await FollowAsync(step => step.Part != "Restore"),
            StringComparison.Ordinal
        );
        await AssertNothingAwaitedAsync();

        await ReplaceClusterAsync(5, 6);
        var init = await FollowAsync(step => step.Part == Protect);
        Assert.Contains("dr-restore restore namespace/blog --kit", init, StringComparison.Ordinal);
        Assert.Contains("dr-restore restore namespace/gitea --data-only --kit", init, StringComparison.Ordinal);
        await _site.RunAsync("dr-service backup prod");
        using var service = RunningProgram.Start(_site.Call("dr-service run"));
        await _gitea.AwaitFollowedAsync();
        Assert.Contains(
            "dr-restore restore namespace/gitea --data-only",
            (await _site.RunAsync("dr-restore status -n gitea --json")).Output,
            StringComparison.Ordinal
        );
        await FollowAsync(step => step.Part != Protect);
        await AssertRestoredAsync();
        await AssertNothingAwaitedAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _gitea.PrintLogsAsync();
        await _site.DisposeAsync();
    }

    private async Task LoseSiteAsync()
    {
        await _site.CreateAsync("1", "--old");
        await _site.StartDetachedDriverAsync();
        await Task.WhenAll(_gitea.InstallAsync("--set", Generated), _blog.InstallAsync());
        await _gitea.AddAsync("first");
        await _blog.AddAsync("first");
        await _site.ProtectAsync();
        using var service = await _site.FollowAsync(every: "10s");
        await _gitea.AwaitFollowedAsync();
        _issues = await _gitea.ReportUntilAsync(
            "loss",
            async () =>
            {
                await Task.Delay(s_maxLoss, TimeProvider.System, Cancellation);
                _lostAt = TimeProvider.System.GetUtcNow();
                await service.KillAsync(Cancellation);
                await _site.LabAsync("off", "1", "2");
            }
        );
        await ShellAsync("mkdir safe && cp -a backups rescue-kit.tar safe");
    }

    /// <summary>Only the kit and the store are left of the lost site. Helm installs Gitea, with a new password.</summary>
    private async Task ReplaceClusterAsync(int controlPlane, int worker)
    {
        await _site.UseCurrentVersionAsync();
        await _site.LoseAsync(controlPlane, worker);
        await ShellAsync("rm -rf backups dr.yaml keys recovery.age rescue-kit.tar state storage/*/* && cp -a safe/* .");
        await _site.LabAsync("init", $"{controlPlane}");
        await _site.LabAsync("join", $"{worker}");
        await _site.FetchKubeconfigAsync(controlPlane);
        foreach (var image in (string[])["gitea", "postgres", "mariadb"])
        {
            await _site.LabAsync("load-image", image, $"{controlPlane}", $"{worker}");
        }

        await _site.ApplyAsync("standard.yaml");
        _gitea.Node = controlPlane;
        await _gitea.InstallEmptyAsync("--set", $"{Generated},storageClass=standard");
        Assert.False(await _gitea.LogsInAsync());
    }

    private async Task AssertRestoredAsync()
    {
        var lost = _issues.ExceptBy(await _gitea.ListIssuesAsync(), issue => issue.Key).ToList();
        TestContext.Current.TestOutputHelper?.WriteLine($"{lost.Count} of {_issues.Count} issues are lost");
        Assert.DoesNotContain(lost, issue => issue.Value < _lostAt - s_maxLoss);
        Assert.True(await _gitea.LogsInAsync());
        await _blog.AssertWholeAsync();
        Assert.EndsWith(" lab-word", await _site.EventuallyAsync("check"), StringComparison.Ordinal);

        await _gitea.UpgradeAsync("version=3");
        Assert.True(await _gitea.LogsInAsync());
        Assert.Equal(
            ["attach-first", "create-first", "push-first"],
            (await _gitea.ListAsync()).Where(name => name.EndsWith("-first", StringComparison.Ordinal))
        );
        Assert.Equal(
            "superseded deployed",
            await _site.KubectlAsync(
                "-n",
                "gitea",
                "get",
                "secrets",
                "-l",
                "owner=helm",
                "-o",
                "jsonpath={.items[*].metadata.labels.status}"
            )
        );
    }

    private async Task AssertNothingAwaitedAsync()
    {
        Assert.DoesNotContain(
            "volumes.not-restored",
            (await _site.RunAsync("dr-restore status --json")).Output,
            StringComparison.Ordinal
        );
        (
            await _site.RunAsync("dr-restore restore namespace/gitea --data-only --kubeconfig admin.conf --yes")
        ).AssertError(2, "--from or --at");
    }

    private Task<string> ListStoreAsync() => ShellAsync("find backups -type f -printf '%p %s\\n' | sort");

    private Task<string> ShellAsync(string script) =>
        _site.LabAsync("exec", "sh", "-c", $"cd '{_site.Folder}' && {script}");

    private async Task<string> FollowAsync(Func<RunbookStep, bool> isWanted)
    {
        var variables = new Dictionary<string, string>(_site.Environment)
        {
            ["KUBECONFIG"] = _site.File("admin.conf"),
            ["CLUSTER"] = "prod",
        };
        using var shell = new PageShell(_site.Folder, variables);
        var all = "";
        foreach (var step in _steps.Where(isWanted))
        {
            var (code, output) = await shell.TypeAsync(step, Cancellation);
            TestContext.Current.TestOutputHelper?.WriteLine($"$ {step.Script}\n{output}");
            PageRun.AssertResult("new-cluster", step, code, output);
            all += output;
        }

        return all;
    }
}
