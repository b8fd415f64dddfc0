using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>The databases of <c>deploy/lab/kubeadm/full.yaml</c> lack the space for a second copy, so they are set back in place.</summary>
[Slow]
[Collection(KubeadmLane.Name)]
public sealed class FullClaimRollbackTests : IAsyncDisposable
{
    private const string Rollback = "dr-restore rollback namespace/full --kubeconfig admin.conf --from";
    private const string Psql = "psql -U postgres -qAtc";
    private const string Maria = "mariadb -uroot -S /tmp/socket -NB test -e";

    private readonly KubeadmSite _site = new() { HasApiServer = true };

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Both_are_rolled_back_and_the_rollback_is_undone_with_a_kill_at_each_step()
    {
        await _site.CreateAsync("1", "--no-endpoint");
        using var driver = _site.StartDriver();
        await DeployAsync();
        await _site.ProtectAsync();
        var good = await ReadStateAsync();
        await InPodAsync(
            "postgres",
            $"for table in t1 t3 t5; do {Psql} \"UPDATE $table SET id = 0 WHERE id % 50 = 0\"; done; {Psql} 'DROP TABLE t2'"
        );
        await InPodAsync("maria", $"{Maria} 'UPDATE t1 SET id = 0 WHERE id % 50 = 0; DELETE FROM t3; DROP TABLE t2'");
        await FillAsync("later");
        var bad = await ReadStateAsync();

        var run = await KillAtEachStepAsync("latest");
        Assert.Equal(good, await ReadStateAsync());
        await KillAtEachStepAsync(run);
        Assert.Equal(bad, await ReadStateAsync());

        await KillWhileWritingAsync();
        var status = (await _site.RunAsync("dr-restore status -n full")).AssertExitCode(3);
        Assert.Matches(@"was\s+killed", status.Output);
        (await _site.RunAsync($"{Rollback} {_site.NewestRun} --yes --no-files")).AssertError(1, "remove --no-files");
        (await _site.RunAsync($"{Rollback} {_site.NewestRun} --yes")).AssertExitCode(0);
        Assert.Equal(bad, await ReadStateAsync());
    }

    public async ValueTask DisposeAsync()
    {
        await _site.PrintLogAsync("full", "postgres-0");
        await _site.PrintLogAsync("full", "maria-0");
        await _site.DisposeAsync();
    }

    private async Task DeployAsync()
    {
        var image = Path.Combine(Directory.CreateDirectory(_site.File("storage/full")).FullName, "data-postgres-0");
        await _site.LabAsync("exec", "mkfs.ext4", "-q", "-m", "0", image, "300M");
        await _site.LabAsync(
            "ssh",
            "1",
            "mkdir /srv/maria && mount -t tmpfs -o size=300m,uid=5432,mode=700 maria /srv/maria"
        );
        await _site.LabAsync("load-image", "postgres", "1");
        await _site.LabAsync("load-image", "mariadb", "1");
        await _site.ApplyAsync("full.yaml");
        await FillAsync("t");
    }

    /// <summary>Adds tables until each volume is 80 % full.</summary>
    private async Task FillAsync(string prefix)
    {
        const string Until = "n=1; until [ $(df --output=pcent /data | tr -dc 0-9) -ge 80 ]; do";
        await InPodAsync(
            "postgres",
            $"{Until} {Psql} \"CREATE TABLE {prefix}$n AS SELECT id, sha512(random()::text::bytea) FROM generate_series(1, 80000) id\" -c CHECKPOINT; n=$((n + 1)); done"
        );
        await InPodAsync(
            "maria",
            $"{Until} {Maria} \"CREATE TABLE {prefix}$n AS SELECT seq AS id, random_bytes(200) AS content FROM seq_1_to_25000\"; n=$((n + 1)); done"
        );
    }

    /// <returns>The id of the run.</returns>
    private async Task<string> KillAtEachStepAsync(string from)
    {
        var plan = (await _site.RunAsync($"{Rollback} {from} --dry-run --json")).AssertExitCode(0).Json;
        Assert.Equal(
            [true, true],
            plan["volumes"]!["writes"]!.AsObject().Select(write => (bool)write.Value!["isInPlace"]!)
        );
        var steps = plan["steps"]!
            .AsArray()
            .Select(step => $"{step!["id"]}")
            .Where(id => id.StartsWith("volumes/", StringComparison.Ordinal))
            .ToHashSet();
        await _site.KillAtOneOfAsync($"{Rollback} {from} --yes", steps);
        var resume = $"dr-restore resume {_site.NewestRun}";
        while (steps.Count > 0)
        {
            await _site.KillAtOneOfAsync(resume, steps);
        }

        var result = (await _site.RunAsync(resume)).AssertExitCode(0);
        TestContext.Current.TestOutputHelper?.WriteLine(result.Output);
        return _site.NewestRun;
    }

    private async Task KillWhileWritingAsync()
    {
        using var program = RunningProgram.Start(_site.Call($"{Rollback} latest --yes"));
        await _site.LabAsync(
            "ssh",
            "1",
            "timeout 280 sh -c 'until ls /srv/maria/.dr-restore-*/pruned; do sleep 0.02; done 2>/dev/null'"
        );
        await program.KillAsync(Cancellation);
    }

    // Neither dump works unless each table can be read, and MariaDB's fails on a directory that is not a database.
    private async Task<string[]> ReadStateAsync() =>
        [
            await InPodAsync(
                "postgres",
                "pg_amcheck -U postgres --install-missing --heapallindexed postgres; pg_dump -U postgres | grep -v '^.\\(un\\)\\?restrict' | md5sum; ls -A /data"
            ),
            await InPodAsync(
                "maria",
                "mariadb-dump -uroot -S /tmp/socket --all-databases >/dev/null; mariadb-dump -uroot -S /tmp/socket --skip-comments test | md5sum; find /data -name '.dr-*'"
            ),
        ];

    private async Task<string> InPodAsync(string name, string script)
    {
        await _site.KubectlAsync("-n", "full", "rollout", "status", $"statefulset/{name}", "--timeout=5m");
        return await _site.KubectlAsync(
            "-n",
            "full",
            "exec",
            $"{name}-0",
            "-c",
            "server",
            "--",
            "bash",
            "-eo",
            "pipefail",
            "-c",
            script
        );
    }
}
