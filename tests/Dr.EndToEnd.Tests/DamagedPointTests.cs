using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>Damage to stored data is detected (exit code 4) before any machine is changed.</summary>
public sealed class DamagedPointTests(SharedPoint point)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory, Slow]
    [InlineData("etcd/snapshot.db.zst.age")]
    [InlineData("contents.json.zst.age")]
    public async Task One_flipped_bit_of_an_object_is_found_by_verify_and_nothing_is_restored(string stored)
    {
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();
        Bits.Flip(FileOf(stage, lost.Point, stored));

        var shallow = (await stage.Restore("verify", "latest", "--json").RunAsync(Cancellation)).AssertExitCode(4).Json;
        Assert.False((bool)shallow["passed"]!);
        (await stage.Restore("verify", "latest", "--depth", "opened").RunAsync(Cancellation)).AssertExitCode(4);
        (await stage.Restore("fetch", "latest", "--to", "fetched").RunAsync(Cancellation)).AssertError(4);
        Assert.False(File.Exists(stage.File("fetched/etcd/snapshot.db")));
        (await stage.RunOf().RunAsync(Cancellation)).AssertError(4, "etcd/stage");
        NothingWasMade(stage);
    }

    [Theory]
    [InlineData("manifest.json")]
    [InlineData("manifest.json.sig")]
    public async Task One_flipped_bit_in_the_manifest_or_its_signature_invalidates_the_point(string stored)
    {
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();
        Bits.Flip(FileOf(stage, lost.Point, stored));

        (await stage.Restore("verify", lost.Point).RunAsync(Cancellation)).AssertError(4, lost.Point);
        (await stage.Restore("show", lost.Point).RunAsync(Cancellation)).AssertError(4, lost.Point);
        (await stage.RunOf(lost.Point).RunAsync(Cancellation)).AssertError(4, lost.Point);
        var list = (await stage.Restore("list", "--json").RunAsync(Cancellation)).AssertExitCode(4).Json;
        Assert.Empty(list["points"]!.AsArray());
        NothingWasMade(stage);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_missing_or_truncated_object_is_reported_as_damage(bool gone)
    {
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();
        var file = FileOf(stage, lost.Point, "etcd/snapshot.db.zst.age");
        var bytes = await File.ReadAllBytesAsync(file, Cancellation);
        File.Delete(file);
        if (!gone)
        {
            await File.WriteAllBytesAsync(file, bytes[..^1], Cancellation);
        }

        (await stage.Restore("verify", "latest").RunAsync(Cancellation)).AssertExitCode(4);
        (await stage.RunOf().RunAsync(Cancellation)).AssertError(4);
        NothingWasMade(stage);
    }

    [Fact]
    public async Task A_point_that_was_moved_to_another_id_is_invalid()
    {
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();
        const string Other = "20990101T000000Z-abcdef";
        var points = Path.Combine(stage.Store, Stage.Cluster, "points");
        Directory.Move(Path.Combine(points, lost.Point), Path.Combine(points, Other));
        (await stage.Restore("verify", Other).RunAsync(Cancellation)).AssertError(4, Other);
        (await stage.RunOf(Other).RunAsync(Cancellation)).AssertError(4, Other);
        NothingWasMade(stage);
    }

    private static string FileOf(Stage stage, string point, string stored) =>
        Path.Combine(stage.Store, Stage.Cluster, "points", point, stored);

    private static void NothingWasMade(Stage stage)
    {
        Assert.False(stage.Machines.Serve);
        Assert.All(stage.Machines.DataDirectories, data => Assert.False(Directory.Exists(data)));
    }
}
