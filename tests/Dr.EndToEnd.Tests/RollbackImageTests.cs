using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>An upgrade that reuses a tag. The tests write the status of pods, because the cluster has no kubelet.</summary>
[Collection(Lanes.Objects)]
[Slow]
public sealed class RollbackImageTests : RollbackCluster
{
    [Fact]
    public async Task A_moved_tag_is_in_the_plan_and_is_no_success()
    {
        await DeployAsync();
        await StartContainerAsync("good");
        await Stage.BackUpAsync(Cancellation);
        (await RunAsync(RollBack)).AssertExitCode(0);
        await StartContainerAsync("bad");

        var plan = (await RunAsync($"{RollBack} --dry-run")).AssertExitCode(0);
        var rollback = (await RunAsync(RollBack)).AssertExitCode(3);

        Assert.Contains("image web: is NOT set back", plan.Output, StringComparison.Ordinal);
        Assert.Contains("image migrate: NOT RESTORED", rollback.Output, StringComparison.Ordinal);
        Assert.Contains("image web: NOT RESTORED", rollback.Output, StringComparison.Ordinal);
        Assert.Contains("point the tag at sha256:good", rollback.Output, StringComparison.Ordinal);

        await StartContainerAsync("good");
        var undo = (await RunAsync(UndoOf(rollback))).AssertExitCode(3);

        Assert.Contains("point the tag at sha256:bad", undo.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_tag_that_moves_with_the_restart_is_found_after_it()
    {
        await DeployAsync();
        await StartContainerAsync("good");
        await Stage.BackUpAsync(Cancellation);
        var resume = $"resume {(await RunAsync($"{RollBack} --json")).AssertExitCode(0).Json["run"]}";

        await StartContainerAsync("bad");
        (await RunAsync(resume)).AssertExitCode(3);
        await StartContainerAsync("good");
        (await RunAsync(resume)).AssertExitCode(3);
    }

    [Fact]
    public async Task A_tag_without_a_stored_digest_is_not_checked()
    {
        await DeployAsync();
        await Stage.BackUpAsync(Cancellation);
        (await RunAsync(RollBack)).AssertExitCode(0);
        await StartContainerAsync("bad");

        var rollback = (await RunAsync(RollBack)).AssertExitCode(3);

        Assert.Contains("image web: NOT CHECKED", rollback.Output, StringComparison.Ordinal);
    }

    private Task DeployAsync() =>
        ApplyAsync(
            Workload("Deployment", "web", "web")
                .Replace(
                    "containers:",
                    "initContainers: [{name: first, image: migrate}], containers:",
                    StringComparison.Ordinal
                )
        );

    private async Task StartContainerAsync(string digest)
    {
        await AssertImagesAsync("web");
        var pod = await FieldAsync("pods", ".items[0].metadata.name");
        var now = $"{TimeProvider.System.GetUtcNow():s}Z";
        var status = $$"""
            status: {containerStatuses: [{name: main, image: web, imageID: "images.example/web@sha256:{{digest}}", ready: true, restartCount: 0,
              state: {running: {startedAt: "{{now}}"} } }],
              initContainerStatuses: [{name: first, image: migrate, imageID: "sha256:{{digest}}", ready: true, restartCount: 0,
              state: {terminated: {exitCode: 0, startedAt: "{{now}}"} } }]}
            """;
        (
            await Server.KubectlAsync(
                ["-n", "shop", "patch", "pod", pod, "--subresource=status", "-p", status],
                Cancellation
            )
        ).Succeeded();
    }
}
