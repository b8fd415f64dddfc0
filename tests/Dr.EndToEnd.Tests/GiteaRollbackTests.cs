using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Rolls back a Helm upgrade whose migration has deleted rows. Gitea's API, its pods and Helm show the result.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class GiteaRollbackTests : IAsyncDisposable
{
    private const string BadUpgrade = "version=2,nodes.attachments=node1";
    private const string Old = "code 1 on data 1";
    private const string New = "code 2 on data 2";

    private readonly KubeadmSite _site = new() { HasApiServer = true };

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private LabGitea Gitea => new(_site);

    // One test, because the lab takes minutes to start.
    [Fact]
    public async Task A_bad_upgrade_is_rolled_back_and_the_rollback_is_undone_even_if_it_is_killed_at_each_step()
    {
        await _site.CreateAsync("1");
        await Gitea.InstallAsync("--set", "witness=true");
        await Gitea.AddAsync("before");
        await _site.ProtectAsync();
        using var service = await _site.FollowAsync();
        await Gitea.AwaitFollowedAsync();
        await RollBackToBeforeDeletionAsync();
        await Gitea.AwaitFollowedAsync();
        var point = (await _site.RunAsync("dr-service backup prod --json")).AssertExitCode(0).Json["id"];
        var good = await Gitea.ReadStateAsync();
        await Gitea.UpgradeAsync(BadUpgrade);
        await Gitea.TakeVersionsAsync();
        await Gitea.AddAsync("after");
        Assert.Equal(["attach-before"], good.Except(await Gitea.ListAsync()).Where(name => !name.Contains('/')));

        await RollBackUpgradeAndUndoAsync($"release/gitea -n gitea {await MomentBeforeUpgradeAsync()}", good);
        var rollback = $"dr-restore rollback namespace/gitea --from {point} --kubeconfig admin.conf";
        await UndoKilledRunAsync(rollback);
        await KillAtEachStepAsync(rollback, good);
    }

    public async ValueTask DisposeAsync()
    {
        await Gitea.PrintLogsAsync();
        await _site.DisposeAsync();
    }

    private async Task RollBackToBeforeDeletionAsync()
    {
        const string Options = "--before-deletion --kubeconfig admin.conf --yes";
        await _site.KubectlAsync("-n", "gitea", "create", "configmap", "notes");
        var issues = await Gitea.ReportUntilAsync("table", () => Gitea.QueryAsync("DROP TABLE issue"));

        (await RunAsync(2, $"dr-restore restore pvc/postgres -n gitea {Options}")).AssertError(
            2,
            "rollback pvc/gitea/postgres"
        );
        await RunAsync(0, $"dr-restore rollback namespace/gitea --dry-run {Options}");
        await _site.KubectlAsync("-n", "gitea", "delete", "configmap", "notes");
        foreach (var command in (string[])["rollback namespace/gitea", "restore namespace/gitea --overwrite"])
        {
            (await RunAsync(2, $"dr-restore {command} {Options}")).AssertError(2, "notes", "DROP TABLE");
        }

        await RunAsync(0, $"dr-restore rollback pvc/gitea/postgres {Options}");

        Assert.Empty(issues.Keys.Except(await Gitea.ListIssuesAsync()));
    }

    private async Task RollBackUpgradeAndUndoAsync(string request, string[] good)
    {
        var bad = await Gitea.ReadStateAsync();

        // The files are those of the backup, and so older than the moment.
        var rollback = await RunAsync(3, $"dr-restore rollback {request} --kubeconfig admin.conf --yes");

        await AssertStateAsync(good, New, Old);
        Assert.Matches("outcome +the workloads are ready; ", rollback.Output);
        await Gitea.UpgradeAsync("comment=next");
        await Gitea.AddAsync("next");
        await UndoAsync(rollback, bad);
    }

    private async Task UndoKilledRunAsync(string rollback)
    {
        await Gitea.AddAsync("undone");
        var bad = await Gitea.ReadStateAsync();
        await _site.KillAfterAsync($"{rollback} --yes", "volumes/place");

        // Two changes look like a start and a stop, and run no version on the wrong files.
        await _site.KubectlAsync("-n", "gitea", "rollout", "pause", "deploy/gitea");
        await _site.KubectlAsync("-n", "gitea", "rollout", "resume", "deploy/gitea");
        var refused = await _site.RunAsync($"dr-restore resume {_site.NewestRun}");
        refused.AssertError(1, "after the files were exchanged", $"--from {_site.NewestRun}");
        Assert.DoesNotContain("dr-restore resume", refused.Error, StringComparison.Ordinal);

        await RunAsync(
            0,
            $"dr-restore rollback namespace/gitea --from {_site.NewestRun} --kubeconfig admin.conf --yes"
        );

        await AssertStateAsync(bad, New);
    }

    private async Task KillAtEachStepAsync(string rollback, string[] good)
    {
        var plan = (await _site.RunAsync($"{rollback} --dry-run --json")).AssertExitCode(0).Json;
        var running = DigestsIn(plan["rollback"]!["running"]);
        Assert.NotEmpty(running);
        Assert.Superset(running, DigestsIn(plan["inventory"]!["objects"]!["resolved"]!["images"]));
        var steps = plan["steps"]!.AsArray().Select(step => $"{step!["id"]}").ToHashSet();
        await _site.KillAtOneOfAsync($"{rollback} --yes", steps);
        // Gitea still serves, and the plan does not know this write.
        await Gitea.AddAsync("meanwhile");
        var bad = await Gitea.ReadStateAsync();
        var resume = $"dr-restore resume {_site.NewestRun}";
        while (steps.Count > 0)
        {
            await _site.KillAtOneOfAsync(resume, steps);
        }

        var resumed = await RunAsync(0, resume);

        await AssertStateAsync(good, New, Old);
        await UndoAsync(resumed, bad);
    }

    private static HashSet<string> DigestsIn(JsonNode? runs) => [.. runs!.AsArray().Select(run => $"{run!["digest"]}")];

    private async Task UndoAsync(ProgramResult rollback, string[] bad)
    {
        // As a provisioner does with the disk of a deleted claim.
        await _site.LabAsync("ssh", "1", "rm -r /srv/gitea/attachments");
        await RunAsync(0, $"{rollback.Output.Trim().Split('\n')[^1].Trim()} --yes");
        await AssertStateAsync(bad, Old, New);
    }

    private async Task<string> MomentBeforeUpgradeAsync()
    {
        const string Upgrade = "helm upgrade gitea/gitea, revision 1 to 2:";
        var history = "";
        await Waiting.UntilAsync(
            "the whole upgrade is stored",
            Waiting.WaitTimeout,
            async _ =>
                (history = (await RunAsync(0, "dr-restore history namespace/gitea")).Output).Contains(
                    Upgrade,
                    StringComparison.Ordinal
                ),
            Cancellation
        );

        // The earlier entries are those of the dropped table. All changes of the upgrade are one entry.
        var fromUpgrade = history
            .Split('\n')
            .Where(line => line.Contains("  --at", StringComparison.Ordinal))
            .SkipWhile(line => !line.Contains(Upgrade, StringComparison.Ordinal));
        return Assert.Single(fromUpgrade).Split("  ")[1];
    }

    private async Task AssertStateAsync(string[] state, params string[] versions)
    {
        Assert.Equal(versions, await Gitea.TakeVersionsAsync());
        Assert.Equal(state, await Gitea.ReadStateAsync());
    }

    private async Task<ProgramResult> RunAsync(int exitCode, string line)
    {
        var result = await _site.RunAsync(line);
        TestContext.Current.TestOutputHelper?.WriteLine($"{line}\n{result.Output}");
        return result.AssertExitCode(exitCode);
    }
}
