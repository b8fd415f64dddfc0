using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Tests.Databases;
using Dr.Stores;
using Dr.Testing;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Rollbacks;

public sealed class RollbackFilesTests(SharedApiServer servers) : IAsyncLifetime
{
    private readonly ScriptedApplication _app = new();
    private VolumeFixture _lab = null!;

    public async ValueTask InitializeAsync()
    {
        _app.Lab = _lab = await VolumeFixture.StartAsync(servers, modules: [_app]);
        await _lab.AddAsync("data");
        await _lab.ShellAsync("echo good >data/text");
    }

    [Fact]
    public async Task Files_are_staged_beside_a_running_pod_and_the_undo_has_its_last_write()
    {
        await _lab.BackUpAsync();
        await _lab.UseAsync("data");
        _lab.Configure("hooks: [{claim: data, before: [sync]}]");
        _app.Stop = async () =>
        {
            await _lab.ShellAsync("grep good .dr-restore-*/files/data/text; echo last >data/text");
            await _lab.DeleteAsync("pod/user");
        };

        await _lab.ShellAsync("rm -rf state/indexes");

        await RollBackAsync(0);
        Assert.Equal("good", await _lab.ShellAsync("cat data/text; find state -name indexes"));
        Assert.Equal("good", await NewestAsync("data"));

        await UndoAsync(0);
        Assert.Equal("last", await _lab.ShellAsync("cat data/text"));
    }

    [Fact, Slow]
    public async Task The_files_of_a_volume_without_a_claim_are_named_as_not_stored_and_not_undone()
    {
        await _lab.BackUpAsync();
        await _lab.ShellAsync("echo newer >data/text");
        _app.Binding = ClaimBinding.Reattach;

        await RollBackAsync(0);

        await _lab.ShellAsync("grep 'ONLY copy' state/runs/*/report.json && grep newer data.before-*/text");
        _app.Claims = [];
        _app.LaterClaims = ["data"];
        await UndoAsync(3);
    }

    [Fact, Slow]
    public async Task Emptied_and_deleted_directories_are_rolled_back_and_the_undo_raises_no_alarm()
    {
        await _lab.AddAsync("gone");
        _app.Claims = ["data", "gone"];
        await _lab.BackUpAsync();
        await _lab.ShellAsync("rm -r data/* gone");

        await RollBackAsync(0);
        await _lab.ShellAsync("ls data/text gone/random");
        await UndoAsync(0);

        Assert.Empty(await _lab.ShellAsync("ls data"));
        await _lab.BackUpAsync();
    }

    [Fact, Slow]
    public async Task Only_later_claims_with_all_files_count_as_stored_and_other_claims_are_not_read()
    {
        await _lab.AddAsync("emptied");
        await _lab.BackUpAsync();
        await _lab.AddAsync("later");
        await _lab.AddAsync("down", node: "b");
        await _lab.AddAsync("excluded");
        _lab.Down.Add($"{_lab.Space}-b");
        _lab.Configure("exclude: [{claim: excluded}]");
        await _lab.ShellAsync("rm emptied/*; echo new | tee data/text later/text");
        _app.Claims = [];
        _app.LaterClaims = ["later", "down", "excluded", "emptied"];

        await RollBackAsync(0);

        Assert.Equal([$"{_lab.Space}-later"], _app.Stored!.Volumes.Values);
        Assert.Equal("new", await NewestAsync("later"));
        Assert.Equal("good", await NewestAsync("data"));
        await _lab.ShellAsync($"grep {_lab.Space}/data store/dr/production/volumes/captures/points/*/*manual*");
    }

    [Fact, Slow]
    public async Task Nothing_is_exchanged_until_it_is_stored_and_a_later_resume_stores_nothing_again()
    {
        await _lab.BackUpAsync();
        await _lab.ShellAsync("echo bad >data/text");
        _app.Stop = () => _lab.UseAsync("data");
        _app.Start = () => _lab.UseAsync("data");
        await AssertRefusedAsync(1, "step volumes/store");
        await _lab.DeleteAsync("pod/user");
        _lab.Down.Add($"{_lab.Space}-a");
        await ResumeAsync(1);
        await _lab.ShellAsync("grep bad data/text; echo worse >data/text");
        _lab.Down.Clear();

        await ResumeAsync(0);
        await _lab.ShellAsync("echo on >>data/text");
        await ResumeAsync(0);
        Assert.Equal("good\non", await _lab.ShellAsync("cat data/text"));

        await _lab.DeleteAsync("pod/user");
        await UndoAsync(0);
        Assert.Equal("worse", await _lab.ShellAsync("cat data/text"));
    }

    [Fact, Slow]
    public async Task A_half_exchanged_mount_is_undone_and_its_run_cannot_be_resumed()
    {
        await using var disk = await LoopDisk.MountAsync(_lab, "data", "32M");
        await _lab.ShellAsync("echo good | tee data/text data/stuck");
        await _lab.BackUpAsync();
        await _lab.ShellAsync("echo bad | tee data/text data/stuck; chattr +i data/stuck");
        await AssertRefusedAsync(1, "step volumes/place");
        await _lab.ShellAsync("test ! -e data/text; chattr -i data/stuck");

        await UndoAsync(0);

        Assert.Equal("bad\nbad", await _lab.ShellAsync("cat data/text data/stuck"));
        await _lab.RunAsync(2, $"dr-restore resume {_app.Undoes}");
        await _lab.BackUpAsync();
        _lab.Programs.Reconfigure("daily: 0", "hourly: 0, daily: 0");
        await _lab.RunAsync(0, "dr-service prune production");
        await AssertRefusedAsync((int)ErrorCode.NoSuchPoint, "were pruned");
    }

    [Fact, Slow]
    public async Task The_undo_of_a_run_that_exchanged_nothing_waits_for_its_end_and_only_cleans_up()
    {
        await _lab.BackUpAsync();
        await _lab.ShellAsync("echo bad >data/text");
        _app.Stop = async () =>
        {
            await UndoAsync((int)ErrorCode.LeaseHeld);
            throw new IOException("the pods do not stop");
        };
        await AssertRefusedAsync(1, "the pods do not stop");

        await UndoAsync(0);

        Assert.Equal("bad", await _lab.ShellAsync("cat data/text; find . -name '.dr-restore-*' -o -name claim.json"));
    }

    [Fact, Slow]
    public async Task A_failed_last_backup_is_a_warning()
    {
        await _lab.BackUpAsync();
        _app.Start = () => _lab.ShellAsync("rm signing.key");

        Assert.Contains(Codes.Volumes.NotCaptured, (await RollBackAsync(3)).Out, StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task A_plan_that_could_not_finish_or_be_undone_is_refused()
    {
        await using var disk = await LoopDisk.MountAsync(_lab, "disk", "32M");
        await _lab.ShellAsync("mkdir disk/one disk/two; ln -s disk/one disk/two .");
        await _lab.AddAsync("one");
        await _lab.AddAsync("two");
        await _lab.BackUpAsync();

        await _lab.ShellAsync("mv signing.key away");
        await AssertRefusedAsync((int)new KeyException("", "").Code, "cannot store the present files");
        await _lab.ShellAsync("mv away signing.key");
        await _lab.ShellAsync("mount --bind -o ro store store");
        try
        {
            await AssertRefusedAsync(
                (int)new StoreException(StoreErrorKind.Denied, "", "").Code,
                "cannot store the present files"
            );
        }
        finally
        {
            await _lab.ShellAsync("umount store");
        }

        _app.Namespace = "other";
        await AssertRefusedAsync(1, "outside the namespace");
        _app.Namespace = null;
        await _lab.UseAsync("data", pod: "dr-fill-other");
        await AssertRefusedAsync(1, "another restore");
        _lab.Configure("exclude: [{claim: data}]");
        await AssertRefusedAsync(1, "does not protect");
        await _lab.AddAsync("new");
        _app.Claims = ["one", "new"];
        await AssertRefusedAsync(1, "no backup of its files");
        _app.Claims = ["one", "two"];
        await disk.LeaveFreeAsync(3 << 20);
        await AssertRefusedAsync(1, $"cannot stage {_lab.Space}/one, {_lab.Space}/two");
        await _lab.DeleteAsync($"pv/{_lab.Space}-two");
        await AssertRefusedAsync(1, "does not exist");

        Assert.Empty(await _lab.ShellAsync("find . -name plan.json"));
    }

    [Fact, Slow]
    public async Task PostgreSql_is_recovered_while_it_runs_and_only_with_all_its_claims()
    {
        const string Count = $"{Applications.Psql} 'SELECT count(*) FROM item'";
        await _lab.AddAsync("wal");
        await using var server = await Applications.StartPostgresAsync(_lab, ["data", "wal"], "--waldir=/srv/wal/pg");
        await server.RunAsync($"{Applications.Psql} 'CREATE TABLE item AS SELECT generate_series(1, 9) AS id'");
        await _lab.BackUpAsync();
        await AssertRefusedAsync(1, $"also has files on {_lab.Space}/wal");
        await _lab.UseAsync("data");
        _app.Claims = ["data", "wal"];
        _app.Stop = async () =>
        {
            await _lab.ShellAsync("ls .dr-restore-*/recovered");
            await server.RunAsync($"{Applications.Psql} 'DELETE FROM item WHERE id > 2'");
            await server.KillAsync();
            await _lab.DeleteAsync("pod/user");
        };
        _app.Start = async () =>
        {
            await server.DockerAsync("start");
            await server.UntilAsync("pg_isready");
        };

        await RollBackAsync(0);
        Assert.Equal("9", await server.RunAsync(Count));

        await server.KillAsync();
        await UndoAsync(0);
        Assert.Equal("2", await server.RunAsync(Count));
    }

    [Fact, Slow]
    public async Task MariaDb_is_backed_up_without_the_files_that_are_staged_in_its_data_directory()
    {
        const string Sql = "mariadb -uroot -S /tmp/socket -NBe";
        await using var disk = await LoopDisk.MountAsync(_lab, "data", "2G");
        await using var server = await Workload.StartAsync(
            _lab,
            ["data"],
            """
            options='--datadir=/srv/data --innodb-log-file-size=16M'
            [ -d /srv/data/mysql ] || mariadb-install-db $options --auth-root-authentication-method=normal
            exec mariadbd $options --socket=/tmp/socket --skip-networking
            """
        );
        await server.UntilAsync($"{Sql} 'CREATE TABLE test.item SELECT 42'");
        await _lab.BackUpAsync();
        _app.Stop = async () =>
        {
            await server.RunAsync($"{Sql} 'DELETE FROM test.item'; ! ls /srv/data/.dr-restore-*/files");
            await _lab.BackUpAsync();
            await server.KillAsync();
        };

        await RollBackAsync(0);

        Assert.Contains("data database", await Applications.ConsistencyAsync(_lab));
        Assert.DoesNotContain(
            FileScan.StagePrefix,
            (await _lab.RunAsync(0, $"dr-restore ls latest volumes:{_lab.Space}/data")).Out,
            StringComparison.Ordinal
        );
        await server.DockerAsync("start");
        await server.UntilAsync($"{Sql} 'SELECT * FROM test.item' | grep 42");
    }

    [Fact, Slow]
    public async Task A_later_replica_is_no_warning_and_the_timeline_of_its_promotion_is_skipped()
    {
        await _lab.AddAsync("db-0");
        await using var server = await Workload.StartAsync(
            _lab,
            ["db-0"],
            "initdb -A trust -N --wal-segsize=1 /srv/db-0/pg; exec postgres -D /srv/db-0/pg -k /tmp",
            "--env=PGHOST=/tmp"
        );
        await server.UntilAsync("pg_isready");
        await _lab.BackUpAsync();
        await _lab.AddAsync("db-1");
        _app.Claims = ["db-0"];
        _app.LaterClaims = ["db-1"];
        _app.Stop = server.KillAsync;

        await RollBackAsync(0);

        Assert.NotEqual("00000002.history", await _lab.ShellAsync("cd db-0/pg/pg_wal; ls *.history"));
    }

    public ValueTask DisposeAsync()
    {
        _lab.Dispose();
        return ValueTask.CompletedTask;
    }

    private Task<ProgramRun> RollBackAsync(int exitCode) =>
        _lab.RunAsync(exitCode, "dr-restore run latest --inventory inventory.yaml --yes");

    private Task<ProgramRun> ResumeAsync(int exitCode) => _lab.RunAsync(exitCode, $"dr-restore resume {_app.Run}");

    private Task<ProgramRun> UndoAsync(int exitCode)
    {
        _app.Undoes = _app.Run;
        _app.Stop = () => Task.CompletedTask;
        return RollBackAsync(exitCode);
    }

    private async Task AssertRefusedAsync(int exitCode, string reason) =>
        Assert.Contains(reason, (await RollBackAsync(exitCode)).Error, StringComparison.Ordinal);

    private async Task<string> NewestAsync(string claim) =>
        (await _lab.RunAsync(0, $"dr-restore get latest volumes:{_lab.Space}/{claim}/text --at now")).Out.Trim();
}
