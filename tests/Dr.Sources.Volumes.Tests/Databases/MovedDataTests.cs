using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary>A volume or its SQLite database changes its place between two steps of a backup.</summary>
[Slow]
public sealed class MovedDataTests(SharedApiServer servers) : IAsyncLifetime
{
    private readonly WatchedRestic _restic = new();
    private VolumeFixture _lab = null!;

    private string Data => _lab.PathOf("data");

    public async ValueTask InitializeAsync()
    {
        _lab = await VolumeFixture.StartAsync(servers, _restic.Folder);
        await _lab.AddAsync("data");
        await _lab.ShellAsync("mkdir data/db; sqlite3 data/db/app.db 'CREATE TABLE t (x)'");
    }

    [Fact]
    public async Task A_volume_that_is_replaced_during_its_copy_is_not_captured()
    {
        await _lab.BackUpAsync();
        _lab.Change("data");
        _restic.BeforeBackup($"mv {Data} {Data}.old; mkdir {Data}; touch {Data}/new");

        var backup = await _lab.RunAsync(3, "dr-service backup production --json");

        Assert.Equal([$"volumes.not-captured {_lab.Space}/data"], VolumeFixture.Codes(backup.Json));
    }

    [Theory]
    [InlineData("mv data data.old; mkdir data")]
    [InlineData("mv data/db/app.db data/db/renamed.db")]
    public async Task A_busy_database_that_is_gone_before_its_second_copy_stays_in_the_snapshot_with_a_warning(
        string change
    )
    {
        _restic.BeforeBackup($"touch {Data}/db/app.db {_lab.PathOf("copied")}");
        _lab.BeforeCommand = async () =>
        {
            if (File.Exists(_lab.PathOf("copied")))
            {
                await _lab.ShellAsync($"rm copied; {change}");
            }
        };

        var backup = await _lab.RunAsync(3, "dr-service backup production --json");

        Assert.Equal([$"volumes.inconsistent {_lab.Space}/data"], VolumeFixture.Codes(backup.Json));
        await _lab.ShellAsync($"test -s {await StockRestic.RestoreAsync(_lab, $"{backup.Json["id"]}")}/db/app.db");
    }

    [Fact]
    public async Task A_database_that_restic_has_missed_under_both_its_names_is_a_warning_and_is_not_proven()
    {
        _restic.BeforeBackup(
            $"mv {Data}/db {Data}.away; {StockTools.Restic} \"$@\"; mv {Data}.away {Data}/moved; exit"
        );

        var backup = await _lab.RunAsync(3, "dr-service backup production --json");
        var proof = await _lab.ProveAsync(3);

        Assert.Equal([$"volumes.inconsistent {_lab.Space}/data"], VolumeFixture.Codes(backup.Json));
        proof.AssertDatabases("data:/moved/app.db abnormal");
    }

    [Fact]
    public async Task A_proof_does_not_take_a_missing_file_for_an_empty_database()
    {
        _restic.BeforeBackup($"touch {_lab.PathOf("copied")}; set -- --exclude=app.db \"$@\"");
        _lab.BeforeCommand = () => _lab.ShellAsync("[ ! -e copied ] || rm -f data/db/app.db");
        await _lab.RunAsync(3, "dr-service backup production");

        var proof = await _lab.ProveAsync(3);

        Assert.Contains("its file is not in the snapshot", proof.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_volume_is_not_unchanged_if_restic_has_seen_other_files_than_both_listings()
    {
        _restic.BeforeBackup("set -- --exclude=random \"$@\"");

        await _lab.BackUpAsync();

        Assert.Equal("SQLite db/app.db database", (await Applications.ConsistencyAsync(_lab))[^1]);
    }

    public ValueTask DisposeAsync()
    {
        _lab.Dispose();
        _restic.Dispose();
        return ValueTask.CompletedTask;
    }
}
