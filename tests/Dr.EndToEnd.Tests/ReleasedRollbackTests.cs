using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Compatibility;

namespace Dr.EndToEnd.Tests;

/// <summary>The current programs finish and undo the rollbacks of a release (<c>tests/released/README.md</c>).</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class ReleasedRollbackTests : IAsyncDisposable
{
    private const string Finished = "run-20270104T014031Z-797fc5";
    private const string Killed = "run-20270104T014251Z-767cda";

    private readonly KubeadmSite _site = new() { HasApiServer = true };

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    // One test, because a rollback needs its cluster, which takes minutes to rebuild.
    [Fact]
    public async Task A_killed_rollback_is_resumed_and_both_rollbacks_are_undone()
    {
        await RebuildAsync();

        await RollBackAsync($"dr-restore resume {Killed}");
        await AssertStateAsync("point", rows: "point");

        await RollBackAsync($"dr-restore rollback namespace/bank --from {Killed} --kubeconfig admin.conf --yes");
        await AssertStateAsync("later", rows: "capture later point");

        await RollBackAsync($"dr-restore rollback namespace/bank --from {Finished} --kubeconfig admin.conf --yes");
        await AssertStateAsync("upgrade", rows: "upgrade");
    }

    /// <summary>The newest point has the cluster as the killed run left it.</summary>
    private async Task RebuildAsync()
    {
        await _site.CreateEmptyAsync();
        await _site.LabAsync("load-image", "postgres", "1");
        // Git does not keep the modes of the keys, and a key that others can read is refused.
        const string Copy = """cp -rT "$0" "$1" && chmod -R go= "$1/keys" """;
        await _site.LabAsync("exec", "sh", "-c", Copy, Release.Site(Release.Fifth), _site.Folder);

        (await RunAsync($"dr-restore inventory latest --control-planes {KubeadmSite.Addresses(1)}")).AssertExitCode(0);
        (await RunAsync("dr-restore run latest --inventory inventory.yaml --yes")).AssertExitCode(0);
        await _site.LabAsync("exec", "tar", "-xf", _site.File("node.tar"), "-C", $"{_site.DiskOf(1)}/var/lib/dr");
        await _site.FetchKubeconfigAsync();
    }

    /// <summary>Each machine builds the lab's image itself, so its digest may differ from the one that the release has stored.</summary>
    private async Task RollBackAsync(string line)
    {
        const string Image = "image lab.invalid/postgres:1";
        var result = await RunAsync($"{line} --json");
        if (result.ExitCode == 0)
        {
            return;
        }

        var report = result.AssertExitCode(3).Json;
        var row = Assert.Single(report["rows"]!.AsArray(), row => $"{row!["state"]}" != "reached");
        var warning = Assert.Single(report["findings"]!.AsArray(), finding => $"{finding!["severity"]}" != "notice");
        Assert.Equal((Image, Image), ($"{row!["name"]}", $"{warning!["subject"]}"));
    }

    /// <summary>The plans of the release name files below /mnt. Only this command sees the mount.</summary>
    private Task<ProgramResult> RunAsync(string line)
    {
        const string InMount = """mount --bind . /mnt && cd /mnt && exec "$@" """;
        var call = _site.Call(line);
        call = call with { Prefix = [.. call.Prefix, "sh", "-c", InMount, "sh"] };
        return call.RunAsync(TestContext.Current.CancellationToken);
    }

    private async Task AssertStateAsync(string state, string rows)
    {
        const string Read = "cat /files/state; psql -XAtc 'SELECT name FROM event ORDER BY name' | xargs";
        var setting = await _site.KubectlAsync(
            "-n",
            "bank",
            "get",
            "configmap",
            "settings",
            "-o",
            "jsonpath={.data.state}"
        );
        var data = await _site.KubectlAsync(
            "-n",
            "bank",
            "exec",
            "postgres-0",
            "-c",
            "postgres",
            "--",
            "sh",
            "-c",
            Read
        );

        Assert.Equal((state, $"{state}\n{rows}"), (setting, data));
        // A field that Dr has kept would make the next server-side apply fail.
        Assert.DoesNotContain(
            "dr-restore",
            await _site.KubectlAsync(
                "-n",
                "bank",
                "get",
                "configmap",
                "settings",
                "-o",
                "jsonpath={..manager}",
                "--show-managed-fields"
            ),
            StringComparison.Ordinal
        );
    }
}
