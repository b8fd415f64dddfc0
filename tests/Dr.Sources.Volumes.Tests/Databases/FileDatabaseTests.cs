using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.Applications;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary>Databases without a server that Dr can ask, and the pause for other applications.</summary>
[Slow]
public sealed class FileDatabaseTests(SharedApiServer servers) : IAsyncLifetime
{
    private VolumeFixture _lab = null!;
    private Workload _app = null!;

    public async ValueTask InitializeAsync()
    {
        _lab = await VolumeFixture.StartAsync(servers);
        await _lab.AddAsync("data");
        _app = await StartIdleAsync(_lab);
    }

    [Fact]
    public async Task Busy_SQLite_databases_come_back_whole_in_both_journal_modes()
    {
        const string Odd = "sub dir/ü \"[1]*\".db";
        await _app.RunAsync(
            """cd /srv/data; mkdir 'sub dir'; touch 'sub dir/#' "sub dir/$(printf '\377\n\\')" "sub dir/$(printf '\t')" """
        );
        await LoadSqliteAsync(_app, "wal", $"{Large}; PRAGMA journal_mode=WAL");
        await LoadSqliteAsync(_app, Odd, $"{Large}; PRAGMA journal_mode=DELETE");
        await _app.RunAsync(
            """python3 -c 'import sqlite3; sqlite3.connect("/srv/data/idle.db").execute("CREATE TABLE t (x)")'"""
        );

        var check = await _lab.RunAsync(0, "dr-service check --json");
        await _lab.BackUpAsync();

        Assert.Contains("SQLite is copied", check.Out, StringComparison.Ordinal);
        Assert.Equal(
            ["data database", "SQLite idle.db unchanged", $"SQLite {Odd} database", "SQLite wal database"],
            await ConsistencyAsync(_lab)
        );
        var snapshot = (await SnapshotsAsync(_lab))[0]!;
        Assert.InRange(
            (DateTimeOffset)snapshot["databases"]![2]!["copiedAt"]!,
            (DateTimeOffset)snapshot["capturedAt"]!,
            (DateTimeOffset)snapshot["moment"]!
        );
        (await _lab.ProveAsync(0)).AssertDatabases(
            "data:/idle.db compared",
            $"data:/{Odd} compared",
            "data:/wal compared"
        );
        await _app.LoseAndRestoreAsync("data");
        await AssertSqliteWorksAsync(_app, "wal");
        await AssertSqliteWorksAsync(_app, Odd);
        Assert.Equal(
            "4",
            await _app.RunAsync("find '/srv/data/sub dir' -type f ! -name '*-journal' -printf x | wc -c")
        );
        await _lab.ShellAsync(VolumeFixture.NodeHasOnlyPrograms);
    }

    [Fact]
    public async Task New_SQLite_databases_in_new_directories_do_not_cost_the_others()
    {
        await LoadSqliteAsync(_app, "app.db");
        await _app.RunAsync(
            """python3 -c 'import sqlite3; sqlite3.connect("/tmp/new.db").execute("CREATE TABLE t (x)")'"""
        );
        await _app.SpawnAsync(
            "for n in $(seq 9999); do mkdir /srv/data/$n; cp /tmp/new.db /srv/data/$n/; sleep 0.2; done"
        );

        await _lab.BackUpAsync();

        await _app.LoseAndRestoreAsync("data");
        await AssertSqliteWorksAsync(_app, "app.db");
    }

    [Fact]
    public async Task A_SQLite_database_that_keeps_its_lock_is_a_warning()
    {
        await LoadSqliteAsync(_app, "app.db", $"{Large}; PRAGMA locking_mode=EXCLUSIVE");

        var backup = await _lab.RunAsync(3, "dr-service backup production --json");

        Assert.Equal([$"volumes.inconsistent {_lab.Space}/data"], VolumeFixture.Codes(backup.Json));
        Assert.Equal(["data changed", "SQLite app.db changed"], await ConsistencyAsync(_lab));
    }

    [Fact]
    public async Task Other_engines_are_a_warning_only_if_they_never_stop_changing_and_are_not_ignored()
    {
        await _app.RunAsync(
            """
            cd /srv/data; mkdir mongo; touch mongo/WiredTiger.turtle
            printf '\0\0\0\0\0\0\0\0\4\0\0\0\0\0\0\0\355\332\14\355' >bolt; truncate -s 32K bolt
            """
        );
        await _app.SpawnAsync("while sleep 0.05; do date +%N >/srv/data/mongo/journal; done");
        await _app.UntilAsync("test -e /srv/data/mongo/journal");

        await _lab.BackUpAsync();
        Assert.Equal(
            ["data converged", "bbolt bolt unchanged", "MongoDB mongo converged"],
            await ConsistencyAsync(_lab)
        );

        await StartRestlessAsync(_app, "mongo/collection");
        await _lab.RunAsync(3, "dr-service backup production");
        _lab.Configure("ignoreDatabases: [{claim: data}]");
        await _lab.BackUpAsync();
        Assert.Equal(["data changed", "bbolt bolt unchanged", "MongoDB mongo changed"], await ConsistencyAsync(_lab));
    }

    [Fact]
    public async Task A_pause_gives_the_files_of_one_moment_and_ends_before_they_are_stored()
    {
        await _lab.UseAsync("data");
        await _app.JoinAsync();
        await StartRestlessAsync(_app, "counter");
        await _lab.AddAsync("other");
        await using var other = await Workload.StartAsync(
            _lab,
            ["other"],
            "while sleep 0.1; do date +%N >/srv/other/now; done"
        );
        _lab.Configure("pause: [{claim: data, timeout: 2m}]");
        // Each run of restic is a command, and a frozen container would not answer.
        _lab.BeforeCommand = () => _app.RunAsync("true");

        var restored = await StockRestic.RestoreAsync(_lab, await _lab.BackUpAsync());

        Assert.Equal(["data paused", "other converged"], await ConsistencyAsync(_lab));
        Assert.Matches(
            "^[01]$",
            await _lab.ShellAsync($"cd {restored}; echo $(($(head -c 8 counter) - $(tail -c 8 counter)))")
        );
    }

    [Fact]
    public async Task A_pause_that_misses_the_writer_is_a_warning_and_a_hook_takes_precedence()
    {
        await _lab.UseAsync("data");
        await _app.JoinAsync();
        await using var outside = await StartIdleAsync(_lab);
        await StartRestlessAsync(outside, "counter");
        _lab.Configure("pause: [{claim: data, timeout: 1s}]");

        var backup = await _lab.RunAsync(3, "dr-service backup production --json");

        Assert.Equal([$"volumes.inconsistent {_lab.Space}/data"], VolumeFixture.Codes(backup.Json));
        Assert.Equal(["data changed"], await ConsistencyAsync(_lab));
        _lab.Configure("hooks: [{claim: data, before: ['true']}]");
        await _lab.BackUpAsync();
        Assert.Equal(["data hook"], await ConsistencyAsync(_lab));
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();

        // .NET cannot delete a file whose name is not valid UTF-8.
        await _lab.ShellAsync("rm -rf data");
        _lab.Dispose();
    }
}
