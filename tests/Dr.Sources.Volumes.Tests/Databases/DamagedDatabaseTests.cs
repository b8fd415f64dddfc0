using System.Text.RegularExpressions;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary>What follows when a database is damaged at its source, with SQLite as the fastest example.</summary>
public sealed class DamagedDatabaseTests(SharedApiServer servers) : IAsyncLifetime
{
    private VolumeFixture _lab = null!;

    public async ValueTask InitializeAsync()
    {
        _lab = await VolumeFixture.StartAsync(servers);
        await _lab.AddAsync("data");
        await _lab.ShellAsync(
            "sqlite3 data/app.db 'CREATE TABLE secret_plan AS SELECT value, hex(randomblob(50)) FROM generate_series(1, 500)'"
        );
    }

    [Fact]
    public async Task The_last_snapshot_that_passed_is_kept_and_the_hint_restores_it()
    {
        var good = await _lab.BackUpAsync();
        await _lab.ProveAsync(0);
        await _lab.DamageAsync("data/app.db", 8192);
        await _lab.BackUpAsync();

        var proof = await _lab.ProveAsync(3);

        proof.AssertDatabases("data:/app.db failed");
        var status = await _lab.RunAsync(3, "dr-service status --json");
        Assert.Equal(
            [$"proof.database-damaged {_lab.Space}/data:/app.db"],
            VolumeFixture.Codes(status.Json["clusters"]![0])
        );
        Assert.Equal(good, $"{status.Json["clusters"]![0]!["databases"]![0]!["lastPassed"]!["point"]}");
        await _lab.RunAsync(0, "dr-service prune production");
        Assert.Equal("proven proven", await _lab.StatesAsync());
        Assert.Equal(
            [$"{_lab.Space}/data notChecked"],
            VolumeFixture.Rows(await _lab.RestoreAsync(3, "data", "latest"))
        );
        Assert.Equal(
            [$"{_lab.Space}/data older"],
            VolumeFixture.Rows(await _lab.RestoreAsync(3, "data", "latest-proven"))
        );
        Assert.Equal("ok", await _lab.ShellAsync("sqlite3 data/app.db 'PRAGMA integrity_check'"));

        var command = Regex.Match(proof.FindingAbout("data:/app.db"), "`(dr-restore .*)`").Groups[1].Value;
        await _lab.RunAsync(0, $"{command.Replace("FILE", "inventory.yaml", StringComparison.Ordinal)} --yes");
        Assert.Equal("ok", await _lab.ShellAsync("sqlite3 data/app.db 'PRAGMA integrity_check'"));
        await _lab.BackUpAsync();
        await _lab.ProveAsync(0);
        Assert.Contains(
            "last passed",
            (await _lab.RunAsync(0, $"dr-service status -n {_lab.Space} --all")).Out,
            StringComparison.Ordinal
        );
        await _lab.RunAsync(0, "dr-service prune production");
        Assert.Equal("proven", await _lab.StatesAsync());
    }

    [Fact, Slow]
    public async Task A_database_without_its_header_is_damaged_if_the_volume_has_another_one()
    {
        await _lab.ShellAsync("cp data/app.db data/cache.db");
        await _lab.BackUpAsync();
        await _lab.ProveAsync(0);
        await _lab.DamageAsync("data/app.db", 0);
        await _lab.BackUpAsync();

        (await _lab.ProveAsync(3)).AssertDatabases("data:/app.db failed", "data:/cache.db compared");
    }

    [Fact]
    public async Task A_drill_lists_the_databases_and_fails_with_a_damaged_one()
    {
        var good = await _lab.BackUpAsync();
        await _lab.RunAsync(0, "dr-restore drill");
        await _lab.DamageAsync("data/app.db", 8192);
        var bad = await _lab.BackUpAsync();

        await _lab.RunAsync(1, $"dr-restore drill {bad}");

        var page = await _lab.ShellAsync("cat $(find store -name '*.html' | sort | tail -n 1)");
        Assert.Matches(
            $"data:/app.db.*SQLite.*unchanged during the backup.*DAMAGED in {bad}; last passed .*, in {good}",
            page
        );
        Assert.Equal("", await _lab.ShellAsync("grep -rl secret_plan store || true"));
    }

    [Fact, Slow]
    public async Task A_database_that_was_deleted_or_is_ignored_raises_no_alarm()
    {
        await _lab.ShellAsync("cp data/app.db data/cache.db");
        await _lab.BackUpAsync();
        await _lab.ProveAsync(0);
        await _lab.ShellAsync("rm data/app.db");
        await _lab.DamageAsync("data/cache.db", 8192);
        _lab.Configure($"ignoreDatabases: [{{namespace: {_lab.Space}}}]");
        await _lab.BackUpAsync();

        (await _lab.ProveAsync(0)).AssertDatabases("data:/cache.db onlyRead");
    }

    [Fact, Slow]
    public async Task A_database_that_is_emptied_or_deleted_is_critical_and_its_last_state_outlives_the_acceptance()
    {
        var good = await _lab.BackUpAsync();
        await _lab.ProveAsync(0);
        foreach (
            var loss in new[]
            {
                "printf DAMAGED | dd of=data/app.db conv=notrunc",
                "true >data/app.db",
                "rm data/app.db",
            }
        )
        {
            await _lab.ShellAsync(loss);
            var finding = (await _lab.RunAsync(3, "dr-service backup production --json")).Json["findings"]![0]!;
            Assert.Equal("critical volumes.abnormal", $"{finding["severity"]} {finding["code"]}");
        }

        await _lab.RunAsync(0, $"dr-service backup production --accept volumes:{_lab.Space}/data");
        await _lab.ProveAsync(0);
        await _lab.RunAsync(0, "dr-service prune production");

        await _lab.RunAsync(0, $"dr-restore ls {good} volumes:{_lab.Space}/data/app.db");
    }

    public ValueTask DisposeAsync()
    {
        _lab.Dispose();
        return ValueTask.CompletedTask;
    }
}
