using Dr.Sources.Volumes.Tests.Databases;
using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.Applications;

namespace Dr.Sources.Volumes.Tests.Moments;

[Slow]
public sealed class ConvergenceTests(SharedApiServer servers) : IAsyncLifetime
{
    private readonly WatchedRestic _restic = new();
    private VolumeFixture _lab = null!;

    public async ValueTask InitializeAsync()
    {
        _lab = await VolumeFixture.StartAsync(servers, _restic.Folder);
        await _lab.AddAsync("data");
    }

    [Fact]
    public async Task Changes_after_the_first_pass_are_restored_with_all_their_metadata()
    {
        await _lab.ShellAsync(
            "cd data; mkdir -p old/deep gone becomes-file; echo 1 | tee old/deep/x gone/x becomes-directory shared"
        );
        AfterFirstPass(
            """
            mv old new; rm -r gone becomes-*; mkdir -m 3750 becomes-directory; echo 2 >becomes-file; ln shared new/second
            echo 3 >"$(printf 'odd \377"\\\nü')"; ln -s "$(printf '/no\377where')" link; mkfifo pipe; mknod device c 300 70000
            touch -d '1960-01-01 00:00:00.123456789' empty; truncate -s 3M sparse; chown 7:8 . random; chmod 4711 random
            python3 -c 'import os; [os.setxattr(name, "user.tag", b"\0x") for name in ("random", "new", ".")]'
            """
        );

        await _lab.BackUpAsync();

        Assert.Equal(["data converged"], await ConsistencyAsync(_lab));
        await _lab.ProveAsync(0);
        var expected = await _lab.DigestAsync("data");
        await _lab.ShellAsync("rm -r data");
        await _lab.RestoreAsync(0, "data");
        Assert.Equal(expected, await _lab.DigestAsync("data"));
    }

    [Fact]
    public async Task Files_that_restic_has_missed_in_a_moved_directory_are_read_by_a_second_pass()
    {
        await _lab.ShellAsync("mkdir -p data/a/b; echo 1 >data/a/b/missed");
        _restic.BeforeBackup($"touch {_lab.PathOf("data/a")}; set -- --exclude=missed \"$@\"");

        var restored = await StockRestic.RestoreAsync(_lab, await _lab.BackUpAsync());

        Assert.Equal(await _lab.DigestAsync("data"), await _lab.DigestAsync(restored));
    }

    [Fact]
    public async Task The_moment_of_a_second_pass_is_not_before_the_files_that_it_has()
    {
        await _lab.ShellAsync("mkdir -p data/a/b; echo 1 >data/a/b/missed");
        _restic.BeforeBackup($"touch {_lab.PathOf("data/a")}; set -- --exclude=missed \"$@\"");

        await _lab.BackUpAsync();

        var moment = (DateTimeOffset?)(await SnapshotsAsync(_lab))[0]!["moment"];
        Assert.True(moment?.UtcDateTime >= Directory.GetLastWriteTimeUtc(_lab.PathOf("data/a")), $"{moment:O}");
    }

    [Fact]
    public async Task Logs_on_two_nodes_do_not_prevent_the_moment_even_if_they_do_not_fit_on_the_node()
    {
        await _lab.AddAsync("other", node: "b");
        await using var disk = await LoopDisk.MountAsync(_lab, "node", "60M");
        await _lab.ShellAsync("truncate -s 80M data/first");
        await using var app = await Workload.StartAsync(
            _lab,
            ["data", "other"],
            "cd /srv; while :; do echo x >>data/first; echo x >>data/second; echo x >>other/log; sleep 0.001; done"
        );
        await app.UntilAsync("test -e /srv/other/log");

        var restored = await StockRestic.RestoreAsync(_lab, await _lab.BackUpAsync());

        Assert.Equal(["data converged", "other converged"], await ConsistencyAsync(_lab));
        Assert.Matches(
            "^[01]$",
            await _lab.ShellAsync($"cd {restored}; test -s second; echo $(($(wc -l <first) - $(wc -l <second)))")
        );
        Assert.Single(_restic.RunsOf("print-held"));
    }

    [Fact]
    public async Task A_busy_SQLite_that_is_too_large_for_the_rounds_comes_first()
    {
        await using var disk = await LoopDisk.MountAsync(_lab, "node", "500M");
        await _lab.BackUpAsync();
        // The database needs more than a third of this. With restic's temporary packs, it needs less than half.
        await disk.LeaveFreeAsync(330 << 20);
        await using var app = await StartIdleAsync(_lab);
        await LoadSqliteAsync(app, "app.db", $"{Large}; PRAGMA journal_mode=DELETE");

        await _lab.BackUpAsync();

        var snapshot = (await SnapshotsAsync(_lab))[0]!;
        Assert.True((DateTimeOffset?)snapshot["databases"]![0]!["copiedAt"] < (DateTimeOffset?)snapshot["moment"]);
    }

    [Fact]
    public async Task A_write_through_a_mapping_reaches_the_next_backup()
    {
        const string Script = """
            import mmap, os, time
            mapped = mmap.mmap(os.open("/srv/data/random", os.O_RDWR), 0)
            mapped[:3] = b"old"
            open("/tmp/old", "w")
            while not os.path.exists("/tmp/go"): time.sleep(0.1)
            mapped[:3] = b"new"
            open("/tmp/new", "w")
            time.sleep(900)
            """;
        await using var app = await Workload.StartAsync(_lab, ["data"], $"exec python3 -c '{Script}'");
        await app.UntilAsync("test -e /tmp/old");
        await _lab.BackUpAsync();
        await app.UntilAsync("touch /tmp/go; test -e /tmp/new");

        var restored = await StockRestic.RestoreAsync(_lab, await _lab.BackUpAsync());

        Assert.Equal("new", await _lab.ShellAsync($"head -c 3 {restored}/random"));
    }

    [Fact]
    public async Task PostgreSQL_is_recovered_to_the_moment_of_the_files_on_another_node()
    {
        await _lab.AddAsync("files", node: "b");
        await using var server = await StartPostgresAsync(_lab, ["data", "files"]);
        await server.RunAsync(
            $"{Psql} 'CREATE TABLE upload (n int)' -c 'ALTER ROLE owner SET synchronous_commit = off'"
        );
        await server.SpawnAsync(
            $"for n in $(seq 99999); do touch /srv/files/$n.upload /srv/data/pg/$n.upload; {Psql} \"INSERT INTO upload VALUES ($n)\"; done"
        );
        await server.UntilAsync("test -e /srv/files/3.upload");

        await _lab.BackUpAsync();

        await server.KillAsync();
        Assert.Equal(["data database", "PostgreSQL pg database", "files converged"], await ConsistencyAsync(_lab));
        Assert.Single((await SnapshotsAsync(_lab)).DistinctBy(snapshot => $"{snapshot!["capturedAt"]}"));
        (await _lab.ProveAsync(0)).AssertDatabases("data:/pg compared");
        await server.LoseAndRestoreAsync("data", "files");
        await server.UntilAsync("pg_isready");
        foreach (var folder in new[] { "files", "data/pg" })
        {
            Assert.Matches(
                "^[01]$",
                await server.RunAsync($"{Psql} \"SELECT $(ls /srv/{folder}/*.upload | wc -l) - count(*) FROM upload\"")
            );
        }
    }

    [Fact]
    public async Task PostgreSQL_comes_first_if_the_files_never_rest_while_it_answers()
    {
        await _lab.AddAsync("files");
        await using var server = await StartPostgresAsync(_lab, ["data", "files"]);
        // Each query for the position changes a file.
        await server.RunAsync(
            """
            psql -v ON_ERROR_STOP=1 <<'SQL'
            ALTER FUNCTION pg_current_wal_insert_lsn RENAME TO real_position;
            CREATE FUNCTION pg_catalog.pg_current_wal_insert_lsn() RETURNS pg_lsn LANGUAGE sql
              AS $$ COPY (SELECT 1) TO PROGRAM 'cat >/srv/files/new; rm /srv/files/new'; SELECT real_position() $$;
            SQL
            """
        );

        await _lab.BackUpAsync();

        var snapshots = await SnapshotsAsync(_lab);
        Assert.True(
            (DateTimeOffset?)snapshots[0]!["databases"]![0]!["copiedAt"] < (DateTimeOffset?)snapshots[1]!["moment"]
        );
    }

    [Fact]
    public async Task A_volume_that_never_converges_is_one_warning_which_can_be_acknowledged_and_costs_no_other()
    {
        await _lab.AddAsync("other");
        await using var app = await Workload.StartAsync(
            _lab,
            ["data", "other"],
            "while sleep 0.1; do date +%N >/srv/other/now; done"
        );
        var good = await _lab.BackUpAsync();
        await StartRestlessAsync(app, "busy.bin");

        var backup = await _lab.RunAsync(3, "dr-service backup production --json");

        var finding = Assert.Single(backup.Json["findings"]!.AsArray())!;
        Assert.Equal([$"volumes.inconsistent {_lab.Space}/data"], VolumeFixture.Codes(backup.Json));
        Assert.Contains("/busy.bin", $"{finding["message"]}", StringComparison.Ordinal);
        Assert.Equal(["data changed", "other converged"], await ConsistencyAsync(_lab));
        await _lab.ShellAsync("! grep -rF busy.bin store");
        await _lab.ProveAsync(3);

        _lab.Configure($"{finding["hint"]}".Split('`')[3]);
        await app.RunAsync("touch /srv/data/WiredTiger.turtle");
        await _lab.BackUpAsync();
        await app.KillAsync();
        await _lab.ProveAsync(0);
        await _lab.RunAsync(0, "dr-service prune production");
        await _lab.RestoreAsync(3, "data");
        await _lab.RestoreAsync(0, "data", good);
    }

    public async ValueTask DisposeAsync()
    {
        // .NET cannot delete a file whose name is not valid UTF-8.
        await _lab.ShellAsync("rm -rf data*");
        _lab.Dispose();
        _restic.Dispose();
    }

    private void AfterFirstPass(string script) =>
        _restic.BeforeBackup($"set -e; {StockTools.Restic} \"$@\"; cd {_lab.PathOf("data")}\n{script}\nexit");
}
