using Dr.Testing;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.Sources.Volumes.Tests;

[Slow]
public sealed class BucketTests(SharedApiServer servers, SharedMinio minio)
{
    [Fact]
    public async Task With_Object_Lock_a_prune_frees_unlocked_data_unless_a_locked_index_lists_it()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        var bucket = await S3TestStores.BucketAsync(await minio.GetAsync(), objectLock: true, VolumeLab.Stop);
        using var store = S3TestStores.Open(bucket);
        lab.Programs.Reconfigure(
            "  file:\n    directory: store",
            $"  s3: {{bucket: {bucket.Bucket}, endpoint: '{bucket.Endpoint}', region: us-east-1, pathStyle: true}}"
        );
        await lab.AddAsync("data");
        await lab.ShellAsync("cp -a data first");
        var captured = await lab.DigestAsync("data");
        // These two stand for points whose locks have expired.
        var held = await lab.BackUpAsync();
        lab.Change("data");
        await lab.BackUpAsync();
        await lab.RunAsync(0, $"dr-service hold production {held} --because audit");
        lab.Programs.Reconfigure("pathStyle: true", "pathStyle: true, objectLock: {mode: compliance, days: 1}");
        lab.Change("data");
        await lab.BackUpAsync();

        await lab.RunAsync(0, "dr-service prune production");
        var afterFirst = await MebibytesAsync();
        await lab.RunAsync(0, $"dr-service release production {held} --because done");
        await lab.RunAsync(0, "dr-service prune production");
        var afterSecond = await MebibytesAsync();
        await lab.ShellAsync("rm -r data; mv first data");
        await lab.BackUpAsync();
        lab.Change("data");

        Assert.Equal((2, 2), (afterFirst, afterSecond));
        await lab.RunAsync(0, "dr-service prove production");
        await lab.RestoreAsync(0, "data");
        Assert.Equal(captured, await lab.DigestAsync("data"));

        async Task<long> MebibytesAsync() =>
            (await store.ListAsync("dr/production/volumes/data/", VolumeLab.Stop).ToListAsync(VolumeLab.Stop)).Sum(
                pack => pack.Size
            ) >> 20;
    }
}
