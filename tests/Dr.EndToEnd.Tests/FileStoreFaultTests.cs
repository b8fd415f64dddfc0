using Dr.EndToEnd.Tests.Kit;

namespace Dr.EndToEnd.Tests;

/// <summary>
/// If a file store is full or missing, a backup leaves a complete point or none, gives a useful error, and the next run succeeds.
/// </summary>
public sealed class FileStoreFaultTests(SharedSource source)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_full_disk_fails_the_backup_and_the_next_one_succeeds_once_space_is_free()
    {
        await using var stage = await source.StageAsync();
        var size = await SourceClusters.SizeAsync(await source.GetAsync(), Cancellation);
        // why: enough space for a lease and the first bytes, but not for the snapshot, half of which does not compress
        using var disk = await SmallDisk.MountAsync(stage.Store, (int)(size / 8 / 1024), Cancellation);
        stage.Prefix = disk.Prefix;
        (await stage.BackUpAsync(Cancellation)).AssertError(1, stage.Store);
        Assert.Empty(await ListedAsync(stage));
        (await stage.BackUpAsync(Cancellation)).AssertError(1, stage.Store);
        await disk.GrowAsync("64m", Cancellation);
        var next = (await stage.BackUpAsync(Cancellation)).AssertExitCode(0).Json;
        Assert.Equal([(string)next["id"]!], await ListedAsync(stage));
        (await stage.Restore("verify", "latest", "--depth", "opened").RunAsync(Cancellation)).AssertExitCode(0);
    }

    [Fact]
    public async Task A_missing_store_folder_is_not_created_so_that_an_unmounted_disk_is_noticed()
    {
        await using var stage = await source.StageAsync();
        Directory.Delete(stage.Store);
        (await stage.BackUpAsync(Cancellation)).AssertError(1, stage.Store);
        (await stage.Restore("list").RunAsync(Cancellation)).AssertError(1, stage.Store);
        Assert.False(Directory.Exists(stage.Store));
        Directory.CreateDirectory(stage.Store);
        await StoreProof.NextBackupIsUndisturbedAsync(stage, [], Cancellation);
    }

    /// <summary>Lists a store on a disk that only the programs can see.</summary>
    private static async Task<IEnumerable<string>> ListedAsync(Stage stage)
    {
        var list = (await stage.Restore("list", "--json").RunAsync(Cancellation)).AssertExitCode(0).Json;
        return list["points"]!.AsArray().Select(point => (string)point!["id"]!);
    }
}
