using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>A namespace with a StatefulSet, a Secret and files, on a kubeadm cluster. Its pod serves what it found when it started.</summary>
[Collection(KubeadmLane.Name)]
public sealed class NamespaceFilesTests : IAsyncDisposable
{
    private readonly KubeadmSite _site = new() { HasApiServer = true };

    [Fact, Slow]
    public async Task A_deleted_namespace_returns_with_its_late_changes_and_its_files_and_so_does_a_copy()
    {
        await _site.CreateAsync("1", "--no-endpoint");
        await _site.ApplyAsync("shop.yaml");
        await _site.KubectlAsync("-n", "shop", "rollout", "status", "statefulset/db");
        await _site.LabAsync("ssh", "1", "echo captured >/srv/shop/file");
        await _site.ProtectAsync();
        using var service = await _site.FollowAsync();
        await _site.KubectlAsync("-n", "shop", "patch", "secret", "login", """--patch={"stringData":{"word":"new"}}""");
        await _site.KubectlAsync("-n", "shop", "set", "env", "statefulset/db", "VERSION=v2");
        await _site.LabAsync("ssh", "1", "echo late >/srv/shop/file");
        await _site.KubectlAsync("delete", "namespace", "shop");

        // The volume is retained, and has newer files than the point.
        Assert.Equal("reached", await RestoreAsync(0, "--before-deletion"));
        Assert.Equal("late new v2", await PageAsync("shop"));

        await _site.KubectlAsync("delete", "namespace", "shop");
        await _site.KubectlAsync("delete", "persistentvolume", "shop");
        await _site.LabAsync("ssh", "1", "rm -r /srv/shop");

        Assert.Equal("older", await RestoreAsync(3, "--before-deletion"));
        Assert.Equal("captured new v2", await PageAsync("shop"));

        await _site.LabAsync("ssh", "1", "echo original >/srv/shop/file");

        Assert.Equal("reached", await RestoreAsync(0, "--as shop-copy"));
        Assert.Equal("captured new v2", await PageAsync("shop-copy"));
        Assert.Equal("notRestored", await RestoreAsync(3, "--overwrite"));
        Assert.Equal("original", await _site.KubectlAsync("-n", "shop", "exec", "db-0", "--", "cat", "/data/file"));
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    /// <returns>The state of the files.</returns>
    private async Task<string> RestoreAsync(int exitCode, string options)
    {
        var report = (
            await _site.RunAsync($"dr-restore restore namespace/shop {options} --kubeconfig admin.conf --yes --json")
        )
            .AssertExitCode(exitCode)
            .Json;
        var rows = report["rows"]!.AsArray().ToLookup(row => $"{row!["part"]}", row => $"{row!["state"]}");
        Assert.Equal(["reached", "reached"], rows["objects"]);
        Assert.EndsWith(
            "/db",
            $"{Assert.Single(report["objects"]!["workloads"]!["ready"]!.AsArray())}",
            StringComparison.Ordinal
        );
        return Assert.Single(rows["volumes"]);
    }

    private Task<string> PageAsync(string space) =>
        _site.EventuallyAsync("kubectl", "-n", space, "exec", "db-0", "--", "wget", "-qO-", "http://127.0.0.1");
}
