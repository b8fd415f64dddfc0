using Dr.Sources.Volumes.Tests.Databases;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Rollbacks;

[Slow]
public sealed class LeftOutPathTests(SharedApiServer servers) : RollbackSite(servers)
{
    private const string Patterns = "excludePaths: [{claim: data, paths: [/cache, '*.t m(p)', a/*/skip/]}]";
    private const string Fill =
        "cd data; mkdir -p cache a/b/{skip,cache}; echo 1 | tee text cache/x a/b/{skip/x,cache/x,'x.t m(p)'} 'ü.t m(p)' >/dev/null";

    [Fact]
    public async Task They_are_not_stored_do_not_prevent_a_moment_and_are_shown()
    {
        await Fixture.ShellAsync(Fill);
        Fixture.Configure(Patterns);
        await Fixture.KubectlAsync($"-n {Fixture.Space} annotate pvc data dr-restore/exclude-paths=*.bin,random");
        await using var app = await Workload.StartAsync(
            Fixture,
            ["data"],
            "cd /srv/data; while :; do echo $RANDOM >cache/x; touch a/new.bin; rm a/new.bin; done"
        );

        var restored = await StockRestic.RestoreAsync(Fixture, await Fixture.BackUpAsync());

        Assert.Equal("./a/b/cache/x\n./text", await Fixture.ShellAsync($"cd {restored}; find -type f | sort"));
        await Fixture.ProveAsync(0);
        Assert.Contains(
            "without *.bin, *.t m(p), /a/*/skip, /cache, random",
            (await Fixture.RunAsync(0, $"dr-restore status -n {Fixture.Space} --all")).Out,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_rollback_and_its_undo_leave_them_alone(bool isMount, bool isCopy)
    {
        await using var disk = isMount ? await LoopDisk.MountAsync(Fixture, "data", "64M") : null;
        await Fixture.ShellAsync(Fill);
        Fixture.Configure(Patterns);
        await Fixture.BackUpAsync();
        // The restore has a dr.yaml without them. An emptied volume gets a whole copy.
        Fixture.Programs.Reconfigure(Patterns, "");
        await Fixture.ShellAsync(
            $"cd data; echo 2 | tee text cache/x a/b/skip/x 'a/new.t m(p)'; {(isCopy ? "rm -f text random a/b/cache/x" : "true")}"
        );
        var before = await Fixture.ShellAsync("cd data; grep -r '' --exclude=random | sort");
        await Fixture.ShellAsync(isMount ? "chattr +i data/cache" : "true");

        await RollBackAsync(0);

        Assert.Equal(
            "1\n1\n2\n2\n2\n1",
            await Fixture.ShellAsync("cd data; cat text a/b/cache/x cache/x a/b/skip/x 'a/new.t m(p)' 'ü.t m(p)'")
        );
        Assert.Empty(await Fixture.ShellAsync("find . -maxdepth 2 -name '*.before-*' -o -name '.dr-before-*'"));
        await UndoAsync(0);
        Assert.Equal(before, await Fixture.ShellAsync("cd data; grep -r '' --exclude=random | sort"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task One_without_a_place_in_the_restored_files_is_kept_beside_them(bool isMount)
    {
        await using var disk = isMount ? await LoopDisk.MountAsync(Fixture, "data", "64M") : null;
        await Fixture.ShellAsync("mkdir data/cache outside; echo old >data/cache/x; ln -s $PWD/outside data/link");
        await Fixture.BackUpAsync();
        Fixture.Configure("excludePaths: [{claim: data, paths: [cache]}]");
        await Fixture.ShellAsync(
            "cd data; rm link; mkdir -p {link,later}/cache; echo new | tee text {.,link,later}/cache/x"
        );

        // Old data inside a volume is a warning.
        await RollBackAsync(isMount ? 3 : 0);

        Assert.Equal("old", await Fixture.ShellAsync("cat data/cache/x; ls outside"));
        Assert.Equal(
            "./cache/x\n./later/cache/x\n./link/cache/x",
            await Fixture.ShellAsync($"cd {(isMount ? "data/.dr-" : "data.")}before-*; find -type f | sort")
        );

        // The restored cache is not stored either.
        await UndoAsync(isMount ? 3 : 0);

        Assert.Equal("new\nnew\nnew", await Fixture.ShellAsync("cat data/{.,link,later}/cache/x"));
        Assert.Equal("old", await Fixture.ShellAsync($"cat {(isMount ? "data/.dr-" : "data.")}before-*/cache/x"));
    }

    [Theory]
    [InlineData("! cat /dev/urandom >log; sync -f .; for n in $(seq 999); do mkdir log$n || break; done")]
    [InlineData("mkdir log; ! seq -f log/%g 99999 | xargs touch 2>/dev/null")]
    public async Task Those_kept_beside_the_restored_files_return_with_an_undo_on_a_full_volume(string fillUp)
    {
        await using var disk = await LoopDisk.MountAsync(Fixture, "data", "32M");
        Fixture.Configure("excludePaths: [{claim: data, paths: [cache]}]");
        await Fixture.ShellAsync("head -c 8M /dev/urandom >data/large");
        await Fixture.BackUpAsync();
        await Fixture.ShellAsync("cd data; mkdir -p later/cache; echo new | tee text later/cache/x");
        await RollBackAsync(3);
        await Fixture.ShellAsync($"cd data; {fillUp}; ! mkdir more");

        await UndoAsync(0);

        Assert.Equal("new", await Fixture.ShellAsync("cat data/later/cache/x"));
        Assert.Empty(await Fixture.ShellAsync("find data -name '.dr-*'"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Those_that_a_failed_rollback_has_set_aside_return_with_its_undo(bool isMount)
    {
        await using var disk = isMount ? await LoopDisk.MountAsync(Fixture, "data", "64M") : null;
        await Fixture.ShellAsync(Fill);
        Fixture.Configure(Patterns);
        await Fixture.BackUpAsync();
        await Fixture.ShellAsync("cd data; echo 2 | tee text a/b/skip/x");
        // It follows its directory into the stage.
        var writer = Fixture.ShellAsync(
            "cd data/a; while [[ . -ef $OLDPWD/data/a && $SECONDS -lt 200 ]]; do :; done; touch late"
        );
        await AssertRefusedAsync(1, "something else has changed its files");
        await writer;

        await UndoAsync(0);

        Assert.Equal("2", await Fixture.ShellAsync("cat data/a/b/skip/x"));
        Assert.Empty(await Fixture.ShellAsync("find . -maxdepth 2 -name '*.before-*' -o -name '.dr-before-*'"));
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(false, false)]
    [InlineData(true, false)]
    public async Task An_SQLite_file_is_never_separated_from_its_log(bool isMount, bool isLeftOutFirst)
    {
        const string Pattern = "excludePaths: [{claim: data, paths: ['*.db']}]";
        const string Count = "sqlite3 data/app.db 'SELECT count(*) FROM t' 'PRAGMA integrity_check'";
        await using var disk = isMount ? await LoopDisk.MountAsync(Fixture, "data", "64M") : null;
        await Fixture.ShellAsync(
            "echo 1 >data/text; sqlite3 data/app.db 'PRAGMA journal_mode = wal' 'CREATE TABLE t (v)'"
        );
        if (isLeftOutFirst)
        {
            await InsertAsync(50);
            Fixture.Configure(Pattern);
        }
        await Fixture.BackUpAsync();
        if (!isLeftOutFirst)
        {
            Fixture.Configure(Pattern);
        }
        await InsertAsync(3000);

        await RollBackAsync(isMount ? 3 : 0);

        Assert.Equal($"{(isLeftOutFirst ? 3050 : 0)}\nok", await Fixture.ShellAsync(Count));
        await UndoAsync(isMount ? 3 : 0);
        Assert.Equal($"{(isLeftOutFirst ? 3050 : 3000)}\nok", await Fixture.ShellAsync(Count));

        // It ends as in a pod that is killed, and leaves its log.
        Task InsertAsync(int rows) =>
            Fixture.ShellAsync(
                $"python3 -c \"import os, sqlite3; db = sqlite3.connect('data/app.db', isolation_level=None); [db.execute('INSERT INTO t VALUES (randomblob(200))') for _ in range({rows})]; os._exit(0)\""
            );
    }

    [Fact]
    public async Task A_pattern_that_a_running_server_has_refused_does_not_apply_after_its_stop()
    {
        const string Count = $"{Applications.Psql} 'SELECT count(*) FROM item'";
        await using var server = await Applications.StartPostgresAsync(Fixture, ["data"]);
        await server.RunAsync($"{Applications.Psql} 'CREATE TABLE item AS SELECT 1'");
        Fixture.Configure("excludePaths: [{claim: data, paths: [pg]}]");
        await Fixture.RunAsync(3, "dr-service backup production");
        await server.RunAsync($"{Applications.Psql} 'INSERT INTO item VALUES (2)'");
        await server.KillAsync();
        await RollBackAsync(0);

        await UndoAsync(0);

        await server.DockerAsync("start");
        await server.UntilAsync("pg_isready");
        Assert.Equal("2", await server.RunAsync(Count));
    }

    [Fact]
    public async Task A_later_claim_with_them_does_not_count_as_stored()
    {
        await Fixture.BackUpAsync();
        await Fixture.AddAsync("later");
        Fixture.Configure("excludePaths: [{claim: later, paths: [cache]}]");
        App.Claims = [];
        App.LaterClaims = ["later"];

        await RollBackAsync(0);

        Assert.Empty(App.Stored!.Volumes);
    }

    [Fact]
    public async Task A_pattern_that_cuts_into_a_database_is_refused_and_its_files_are_stored()
    {
        await Fixture.ShellAsync(
            """
            cd data; mkdir level cache; echo MANIFEST-000001 >level/CURRENT; touch level/{LOCK,MANIFEST-000001,000003.log}
            for file in app.db cache/own.db; do python3 -c "import sqlite3; sqlite3.connect('$file').execute('CREATE TABLE t (n)')"; done
            """
        );
        Fixture.Configure("excludePaths: [{claim: data, paths: ['*.log', '*-wal', cache]}]");
        await Fixture.KubectlAsync($"-n {Fixture.Space} annotate pvc data dr-restore/exclude-paths=../text");

        var backup = (await Fixture.RunAsync(3, "dr-service backup production --json")).Json;

        Assert.Matches(
            @"'\.\./text' must be.*'\*-wal' .* SQLite at /app.db; '\*\.log' .* LevelDB at /level",
            $"{Assert.Single(backup["findings"]!.AsArray())!["message"]}"
        );
        var restored = await StockRestic.RestoreAsync(Fixture, $"{backup["id"]}");
        await Fixture.ShellAsync($"cd {restored}; test -e level/000003.log && test ! -e cache");
    }

    [Fact]
    public async Task A_check_names_the_settings_of_Velero()
    {
        await Fixture.UseAsync("data");
        await Fixture.KubectlAsync($"-n {Fixture.Space} annotate pod user pre.hook.backup.velero.io/command=sync");

        var check = await Fixture.RunAsync(0, "dr-service check");

        Assert.Contains("does not follow Velero's pre.hook.backup", check.Out, StringComparison.Ordinal);
    }
}
