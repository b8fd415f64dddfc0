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
    [InlineData("mv data data.old; mkdir data", 3, "app.db")]
    [InlineData("mv data/db/app.db data/db/renamed.db", 0, "renamed.db")]
    public async Task A_busy_database_that_is_moved_after_the_first_pass_is_in_the_snapshot(
        string change,
        int exitCode,
        string name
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

        var backup = await _lab.RunAsync(exitCode, "dr-service backup production --json");

        await _lab.ShellAsync($"test -s {await StockRestic.RestoreAsync(_lab, $"{backup.Json["id"]}")}/db/{name}");
        await _lab.ProveAsync(exitCode);
    }

    [Fact]
    public async Task A_database_that_restic_has_missed_under_both_its_names_is_set_aside_and_proven()
    {
        _restic.BeforeBackup(
            $"mv {Data}/db {Data}.away; {StockTools.Restic} \"$@\"; mv {Data}.away {Data}/moved; exit"
        );

        await _lab.BackUpAsync();

        (await _lab.ProveAsync(0)).AssertDatabases("data:/moved/app.db compared");
    }

    [Fact]
    public async Task A_proof_does_not_take_a_missing_file_for_an_empty_database()
    {
        _restic.BeforeBackup($"touch {_lab.PathOf("copied")}; set -- --exclude=app.db \"$@\"");
        _lab.BeforeCommand = () => _lab.ShellAsync("[ ! -e copied ] || rm -rf data");

        await _lab.RunAsync(3, "dr-service backup production");
        var proof = await _lab.ProveAsync(3);

        Assert.Contains("its file is not in the snapshot", proof.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_volume_is_read_again_if_restic_has_seen_other_files_than_both_listings()
    {
        _restic.BeforeBackup("set -- --exclude=random \"$@\"");

        var restored = await StockRestic.RestoreAsync(_lab, await _lab.BackUpAsync());

        await _lab.ShellAsync($"cmp data/random {restored}/random");
    }

    public ValueTask DisposeAsync()
    {
        _lab.Dispose();
        _restic.Dispose();
        return ValueTask.CompletedTask;
    }
}
