using Dr.Testing;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.Sources.Volumes.Tests;

/// <summary>The writer's and the pruner's policies of deploy/s3, unchanged.</summary>
[Slow]
public sealed class PrunerRoleTests(SharedApiServer servers)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_pruner_frees_unused_data_without_the_signing_key(bool objectLock)
    {
        // why its own server: each user has the policy of one bucket, and BucketTests uses the same users
        await using var minio = new SharedMinio();
        var server = await minio.GetAsync();
        var bucket = await S3TestStores.BucketAsync(server, objectLock, VolumeFixture.Cancellation);
        await server.CreateRolesAsync(
            Path.Combine(Lab.Root, "deploy", "s3"),
            bucket.Bucket,
            VolumeFixture.Cancellation
        );
        using var owner = new BucketOwner(bucket);
        using var lab = await VolumeFixture.StartAsync(servers);
        var clock = new ShiftedClock();
        lab.Programs.Clock = clock;
        lab.Programs.Reconfigure(
            "file:\n    directory: store",
            $"s3: {{bucket: {bucket.Bucket}, endpoint: '{bucket.Endpoint}', pathStyle: true, profile: dr-writer{(objectLock ? ", objectLock: {mode: governance, days: 2}" : "")}}}"
        );
        lab.Programs.Write(
            "pruner.yaml",
            File.ReadAllText(lab.PathOf("dr.yaml"))
                .Replace("dr-writer", "dr-pruner", StringComparison.Ordinal)
                .Replace("  key: signing.key\n", "", StringComparison.Ordinal)
                .Replace("state: state", "state: pruner-state", StringComparison.Ordinal)
        );
        await lab.AddAsync("data");

        // The first pack stays partly in use. Each night adds 1 MiB that the next night does not need.
        await lab.ShellAsync("head -c 100k /dev/urandom >data/unchanged");
        var newest = "";
        for (var night = 0; night < (objectLock ? 10 : 3); night++)
        {
            clock.Offset = TimeSpan.FromDays(night) + TimeSpan.FromMinutes(night);
            if (objectLock)
            {
                await owner.ExpireLocksAsync(clock.GetUtcNow());
            }

            if (night < 4)
            {
                lab.Change("data");
            }

            newest = await lab.BackUpAsync();
            await lab.RunAsync(0, "dr-service prune production --config pruner.yaml");
        }

        // With Object Lock, the first pack is not repacked.
        Assert.Equal(
            objectLock ? 2 : 1,
            (await owner.VersionsAsync($"dr/production/{lab.Repository}/data/")).Sum(pack => pack.Size) >> 20
        );
        var host = bucket.Endpoint!.Authority;
        lab.Programs.WriteSecret(
            "s3cfg",
            $"[default]\naccess_key = dr-restorer\nsecret_key = {S3TestStores.SecretOf("dr-restorer")}\nhost_base = {host}\nhost_bucket = {host}\nuse_https = False\n"
        );
        await lab.ShellAsync(
            $"mkdir -p fetched/dr; s3cmd -c s3cfg get --recursive s3://{bucket.Bucket}/dr/ fetched/dr/"
        );
        Assert.Equal(
            await lab.DigestAsync("data"),
            await lab.DigestAsync(await StockRestic.RestoreAsync(lab, newest, "fetched"))
        );
        await lab.RunAsync(0, "dr-restore verify latest --depth opened");
    }
}
