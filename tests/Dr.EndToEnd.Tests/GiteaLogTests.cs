using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>Users open issues in Gitea up to a disaster. Dr has the configuration that <c>init --discover</c> writes.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class GiteaLogTests : IAsyncDisposable
{
    private const string Target = "--kubeconfig admin.conf --yes";

    private readonly KubeadmSite _site = new() { HasApiServer = true };

    private LabGitea Gitea => new(_site);

    // One test, because the lab takes minutes to start.
    [Fact]
    public async Task No_issue_is_lost_with_a_table_or_the_namespace_and_at_most_15_seconds_with_the_site()
    {
        await _site.CreateAsync("1");
        await Gitea.InstallAsync();
        await _site.ProtectAsync();
        using var service = await _site.FollowAsync(every: "10s");

        await DropTableAsync();
        await DeleteNamespaceAsync();
        await LoseSiteAsync(service);
    }

    public async ValueTask DisposeAsync()
    {
        await Gitea.PrintLogsAsync();
        await _site.DisposeAsync();
    }

    private async Task DropTableAsync()
    {
        await Gitea.AwaitFollowedAsync();
        await _site.KubectlAsync("-n", "gitea", "create", "configmap", "notes");
        await Gitea.AddAsync("kept");
        var files = await Gitea.ListAsync();
        var issues = await Gitea.ReportUntilAsync("table", () => Gitea.QueryAsync("DROP TABLE issue"));

        (await RunAsync(2, $"dr-restore restore pvc/postgres -n gitea --before-deletion {Target}")).AssertError(
            2,
            "rollback pvc/gitea/postgres"
        );
        Assert.Contains(
            "DROP TABLE gitea.public.issue",
            (await RunAsync(0, "dr-restore history namespace/gitea")).Output,
            StringComparison.Ordinal
        );
        await RunAsync(0, $"dr-restore rollback namespace/gitea --before-deletion --dry-run {Target}");
        await _site.KubectlAsync("-n", "gitea", "delete", "configmap", "notes");
        (await RunAsync(2, $"dr-restore rollback namespace/gitea --before-deletion {Target}")).AssertError(2, "notes");
        await RunAsync(0, $"dr-restore rollback pvc/gitea/postgres --before-deletion {Target}");

        await AssertHasAsync(issues, TimeSpan.MinValue);
        Assert.Equal(files, await Gitea.ListAsync());
    }

    private async Task DeleteNamespaceAsync()
    {
        await Gitea.AwaitFollowedAsync();
        var issues = await Gitea.ReportUntilAsync(
            "namespace",
            () => _site.KubectlAsync("delete", "namespace", "gitea")
        );

        // As a provisioner does.
        await _site.KubectlAsync("delete", "pv", "gitea-gitea", "gitea-postgres");
        await Task.WhenAll(
            _site.LabAsync("ssh", "1", "rm -r /srv/gitea"),
            _site.LabAsync("ssh", "2", "rm -r /srv/gitea")
        );
        var restore = await RunAsync(3, $"dr-restore restore namespace/gitea --before-deletion {Target}");

        Assert.Contains("they last agreed at", restore.Output, StringComparison.Ordinal);
        await AssertHasAsync(issues, TimeSpan.Zero);
    }

    private async Task LoseSiteAsync(RunningProgram service)
    {
        await Gitea.AwaitFollowedAsync();
        var issues = await Gitea.ReportUntilAsync(
            "site",
            () => service.KillAsync(TestContext.Current.CancellationToken)
        );
        await _site.LoseAsync(1, 2);
        await Task.WhenAll(_site.LabAsync("load-image", "gitea", "1"), _site.LabAsync("load-image", "postgres", "2"));

        Assert.Contains("of its log", (await RunAsync(0, "dr-service prove prod")).Output, StringComparison.Ordinal);
        await RunAsync(
            0,
            $"dr-restore inventory latest --control-planes {KubeadmSite.Addresses(1)} --workers {KubeadmSite.Addresses(2)} --to new.yaml"
        );
        await RunAsync(0, "dr-restore run latest --at now --inventory new.yaml --yes");

        await AssertHasAsync(issues, TimeSpan.FromSeconds(15));
    }

    private async Task AssertHasAsync(Dictionary<string, TimeSpan> issues, TimeSpan tolerated)
    {
        var lost = issues.ExceptBy(await Gitea.ListIssuesAsync(), issue => issue.Key).ToList();
        TestContext.Current.TestOutputHelper?.WriteLine($"lost of {issues.Count}: {string.Join(", ", lost)}");
        Assert.InRange(issues.Values.Min(), TimeSpan.MinValue, TimeSpan.FromSeconds(5));
        Assert.DoesNotContain(lost, issue => issue.Value > tolerated);
    }

    private async Task<ProgramResult> RunAsync(int exitCode, string line)
    {
        var result = await _site.RunAsync(line);
        TestContext.Current.TestOutputHelper?.WriteLine($"{line}\n{result.Output}");
        return result.AssertExitCode(exitCode);
    }
}
