using System.Text.RegularExpressions;
using Dr.Application.Configuration;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.S3;
using Dr.Service.Alerts;
using Dr.Service.Hosting;
using Dr.Service.Work;
using Dr.Testing;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;
using Dr.Testing.Stores;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Dr.Sources.Volumes.Tests;

/// <summary>Buckets with Object Lock. A lock lasts two days, and each test runs for more than that.</summary>
[Slow]
public sealed class BucketTests(SharedApiServer servers, SharedMinio minio)
{
    private readonly ShiftedClock _clock = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task After_a_wipe_the_service_alerts_and_the_restorer_restores_etcd_the_database_and_a_volume()
    {
        await using var etcd = await EtcdCluster.StartAsync(new() { Members = 1 }, Cancellation);
        await using var database = await MariaDbServer.StartAsync(new SqlServerOptions(), Cancellation);
        await database.ExecuteAsync(
            "CREATE DATABASE cattle; CREATE TABLE cattle.night (id INT PRIMARY KEY)",
            cancellationToken: Cancellation
        );
        var login = $"host: {database.Address}, user: {database.Root.User}, passwordFile: {database.Root.PasswordFile}";
        var (lab, bucket) = await StartAsync("dr-writer");
        using var disposal = lab;
        using var owner = new BucketOwner(bucket);
        lab.Programs.Reconfigure(
            "    volumes:",
            $"    etcd: {{endpoints: [{etcd.Endpoints[0]}]}}\n    mysql: {{{login}, schemas: [cattle]}}\n    volumes:"
        );
        await lab.ShellAsync("cp data/random data/unchanged");
        var newest = "";
        for (var night = 0; night < 6; night++)
        {
            _clock.Offset = TimeSpan.FromDays(night);
            await etcd.Gateway.PutAsync("/night", $"{night}", Cancellation);
            await database.ExecuteAsync($"INSERT INTO cattle.night VALUES ({night})", cancellationToken: Cancellation);
            await lab.ShellAsync($"echo {night} > data/night");
            newest = await lab.BackUpAsync();
        }

        await lab.RunAsync(0, "dr-restore verify latest");
        var captured = await lab.DigestAsync("data");
        await owner.ExpireLocksAsync(_clock.GetUtcNow() + TimeSpan.FromHours(47));
        Assert.InRange(await owner.DeleteVersionsAsync(), 30, 1000);
        await owner.WipeAsync();

        await AssertAlertAsync(lab, "production/store.points-vanished");

        await lab.ShellAsync("rm -r state signing.key data/*");
        lab.Programs.Reconfigure("profile: dr-writer", "profile: dr-restorer");
        var list = await lab.RunAsync(4, "dr-restore list --json");
        var time = Regex.Match(list.Out, "--store-as-of ([^`]+)").Groups[1].Value;
        Assert.Contains(
            $"--store-as-of {time}",
            (await lab.RunAsync(10, $"dr-restore verify {newest}")).Error,
            StringComparison.Ordinal
        );
        await lab.RunAsync(0, $"dr-restore verify latest --depth opened --store-as-of {time}");
        using var subnet = LoopbackSubnet.Claim();
        lab.Programs.Write(
            "whole.yaml",
            File.ReadAllText(lab.PathOf("inventory.yaml"))
                .Replace(
                    "hosts:",
                    $"hosts:\n  - {{name: etcd-1, address: {subnet.Address(1)}, directory: etcd-1}}",
                    StringComparison.Ordinal
                )
                + $"\netcd: {{binaries: {EtcdVersion.V35.Folder}, oldEndpoints: []}}\nmysql: {{{login}, schemas: {{cattle: restored}}}}\n"
        );
        try
        {
            await lab.RunAsync(
                0,
                $"dr-restore run latest --inventory whole.yaml --yes --store-as-of {time} --accept host.disk-slow --accept host.disk-narrow"
            );

            Assert.Equal(
                "5",
                await lab.ShellAsync(
                    $"{StockTools.Etcdctl(EtcdVersion.V35)} --endpoints {subnet.Address(1)}:2379 get /night --print-value-only"
                )
            );
            Assert.Equal("6", await database.ScalarAsync("SELECT COUNT(*) FROM night", "restored", Cancellation));
            Assert.Equal(captured, await lab.DigestAsync("data"));
        }
        finally
        {
            await new DetachedServices(new LocalHost("test", TimeProvider.System), TimeProvider.System).KillAsync(
                new ServiceDefinition("etcd-etcd-1", lab.PathOf("etcd-1/.dr"), []),
                CancellationToken.None
            );
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_hidden_newest_point_is_not_skipped_by_latest_or_by_a_refill(bool deletes)
    {
        var (lab, bucket) = await StartAsync(null, isCopy: true);
        using var disposal = lab;
        using var owner = new BucketOwner(bucket);
        var older = await lab.BackUpAsync();
        await lab.RunAsync(0, "dr-service copy production");
        var newest = await lab.BackUpAsync();
        await lab.RunAsync(0, "dr-service copy production");
        await owner.WipeAsync($"dr/production/points/{newest}/", deletes);
        await lab.ShellAsync("rm -r store/dr");

        var latest = await lab.RunAsync(4, "dr-restore verify latest --store far");
        var refill = await lab.RunAsync(4, "dr-service copy production --from far");

        Assert.Contains("--store-as-of", latest.Error, StringComparison.Ordinal);
        Assert.Contains("store.points-hidden", refill.Out, StringComparison.Ordinal);
        await lab.RunAsync(0, $"dr-restore verify {older} --store far");
    }

    [Theory]
    [InlineData("primary")]
    [InlineData("far")]
    public async Task Verify_reports_a_point_whose_locks_were_removed(string store)
    {
        var (lab, bucket) = await StartAsync(null, isCopy: store == "far");
        using var disposal = lab;
        using var owner = new BucketOwner(bucket);
        await lab.BackUpAsync();
        if (store == "far")
        {
            await lab.RunAsync(0, "dr-service copy production");
        }

        await owner.ExpireLocksAsync(DateTimeOffset.MaxValue);

        var verify = await lab.RunAsync(3, $"dr-restore verify latest --store {store} --json");
        Assert.Contains("point.not-locked", verify.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("primary")]
    [InlineData("far")]
    public async Task Data_in_use_stays_locked_with_few_requests_and_unused_data_is_freed(string store)
    {
        var (lab, bucket) = await StartAsync(null, isCopy: store == "far");
        using var disposal = lab;
        using var owner = new BucketOwner(bucket);
        await lab.ShellAsync("cp -a data first");
        var captured = await lab.DigestAsync("data");
        var (configLocks, newest) = (new HashSet<DateTimeOffset?>(), "");
        for (var night = 0; night < 10; night++)
        {
            _clock.Offset = TimeSpan.FromDays(night) + TimeSpan.FromMinutes(night);
            await owner.ExpireLocksAsync(_clock.GetUtcNow());

            // The first night's content is released, and is needed again while its pack is still waiting for its lock to expire.
            if (night >= 5)
            {
                await lab.ShellAsync("rm -r data; cp -a first data");
            }
            else if (night > 0)
            {
                lab.Change("data");
            }

            newest = await lab.BackUpAsync();
            await lab.RunAsync(0, "dr-service prune production");
            if (store == "far")
            {
                await lab.RunAsync(0, "dr-service copy production");
                await lab.RunAsync(0, "dr-service prune production --store far");
            }

            await lab.RunAsync(0, $"dr-restore verify latest --store {store}");
            configLocks.Add(await owner.LockOfAsync($"dr/production/{lab.Repository}/config"));
        }

        // A copy gets the repository after its first point, which therefore does not extend that lock.
        Assert.InRange(configLocks.Count, 3, store == "far" ? 6 : 5);
        Assert.InRange(
            (await owner.VersionsAsync($"dr/production/{lab.Repository}/data/")).Sum(pack => pack.Size) >> 20 ?? 0,
            1,
            3
        );
        await owner.ExpireLocksAsync(_clock.GetUtcNow() + TimeSpan.FromHours(47));
        await owner.DeleteVersionsAsync();
        lab.Change("data");

        // why: the copy has lost packs that only older points need, and a lost pack makes every point suspect
        await lab.RestoreAsync(0, "data", store == "far" ? $"{newest} --store far" : "latest");
        Assert.Equal(captured, await lab.DigestAsync("data"));
    }

    private async Task<(VolumeFixture, S3StoreOptions)> StartAsync(string? role, bool isCopy = false)
    {
        var server = await minio.GetAsync();
        var bucket = await S3TestStores.BucketAsync(server, objectLock: true, Cancellation);
        if (role is not null)
        {
            await server.CreateRolesAsync(Path.Combine(Lab.Root, "deploy", "s3"), bucket.Bucket, Cancellation);
        }

        var lab = await VolumeFixture.StartAsync(servers);
        lab.Programs.Clock = _clock;
        var s3 =
            $"s3: {{bucket: {bucket.Bucket}, endpoint: '{bucket.Endpoint}', pathStyle: true, objectLock: {{mode: governance, days: 2}}{(role is null ? "" : $", profile: {role}")}}}";
        lab.Programs.Reconfigure(
            isCopy ? "signing:" : "file:\n    directory: store",
            isCopy ? $"copies: [{{name: far, prefix: dr, {s3}}}]\nsigning:" : s3
        );
        await lab.AddAsync("data");
        return (lab, bucket);
    }

    private async Task AssertAlertAsync(VolumeFixture lab, string key)
    {
        lab.Programs.Reconfigure("state: state", "state: state\nservice: {listen: 'http://127.0.0.1:0'}");
        var configuration = DrConfiguration.Read(lab.PathOf("dr.yaml"), _ => null);
        await using var service = ServiceHost.Build(
            configuration,
            Unattended.At(lab.Programs.Folder, _clock),
            services => services.RemoveAll<IClusterJob>()
        );
        await service.StartAsync(Cancellation);
        var alerts = service.Services.GetRequiredService<AlertDispatcher>();
        await Waiting.UntilAsync(
            key,
            Waiting.WaitTimeout,
            _ => Task.FromResult(alerts.Memory.Open.ContainsKey(key)),
            Cancellation
        );
        await service.StopAsync(Cancellation);
    }
}
