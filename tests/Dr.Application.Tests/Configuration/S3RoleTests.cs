using Amazon.S3;
using Amazon.S3.Model;
using Dr.Application.Checks;
using Dr.Application.Drills;
using Dr.Catalogs;
using Dr.Drills;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.S3;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Proofs;
using Dr.Retention;
using Dr.Runs;
using Dr.Stores;
using Dr.Testing;
using Dr.Testing.Points;
using Dr.Testing.Stores;
using Dr.Verification;

namespace Dr.Application.Tests.Configuration;

/// <summary>deploy/s3: each role can do its own job with Dr's code, and the server refuses everything else.</summary>
public abstract class S3RoleTests(S3RoleScenario scenario)
{
    private static readonly RetentionPolicy s_newestAlone = new()
    {
        AtLeast = 1,
        Daily = 0,
        Weekly = 0,
        Monthly = 0,
        Yearly = 0,
    };

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    // more than one part, so that multipart uploads are tested too
    private static BytesSource Source => new("etcd", ("etcd/snapshot.db", StoreExtensions.SomeBytes(6 << 20)));

    [Fact]
    public async Task The_writer_makes_a_point_the_restorer_opens_it_the_prover_records_it_and_the_pruner_removes_it()
    {
        var probed = await new StoreProbe(scenario.As("dr-writer"), scenario.Lab.Layout, scenario.Lab.Random).RunAsync(
            Cancellation
        );
        var made = await scenario.Lab.Backup(scenario.As("dr-writer"), Source).RunAsync(Cancellation);
        var point = await OpenAsync(made.Id);
        var verified = await new Verifier(
            scenario.As("dr-restorer"),
            scenario.Lab.Layout,
            [scenario.Lab.Identity],
            scenario.Lab.Silent
        ).VerifyAsync(point, VerificationDepth.Opened, Cancellation);
        await new ProofLog(scenario.Lab.Layout, [scenario.Lab.SigningKey.Public]).AppendAsync(
            scenario.As("dr-prover"),
            ProofOf(point),
            scenario.Lab.SigningKey,
            Cancellation
        );
        var proofs = await KeysAsync($"{scenario.Lab.Layout.ProofsPrefix}{made.Id}/");
        await scenario.Lab.Holds(scenario.As("dr-writer")).HoldAsync(made.Id, "a test", "test", Cancellation);
        await scenario.Lab.Holds(scenario.As("dr-writer")).ReleaseAsync(made.Id, "it is over", "test", Cancellation);
        scenario.Lab.Clock.Advance(TimeSpan.FromDays(1));
        await scenario.Lab.Backup(scenario.As("dr-writer"), Source).RunAsync(Cancellation);
        var pruned = await scenario
            .Lab.Pruner(s_newestAlone, scenario.As("dr-pruner"))
            .RunAsync(int.MaxValue, Cancellation);

        Assert.EndsWith("read back and deleted, also as a multipart upload", probed, StringComparison.Ordinal);
        Assert.True(verified.Passed);
        Assert.Contains(proofs, key => key.EndsWith("-opened.json", StringComparison.Ordinal));
        Assert.Contains(made.Id, pruned.Removed);
        Assert.DoesNotContain(await KeysAsync("dr/"), key => key.Contains($"/{made.Id}/", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_prover_may_write_and_lock_everything_that_a_drill_writes()
    {
        var files = new BytesSource("files", ("files/one", [1, 2, 3]));
        var made = await scenario.Lab.Backup(scenario.As("dr-writer"), files).RunAsync(Cancellation);
        var configuration = scenario.Configure("dr-prover");
        using var run = new DrillRun(
            configuration,
            configuration.Clusters[0],
            "dr-restore",
            ProgramEnvironment.OfProcess()
        );

        var held = await run.HoldAsync(
            await run.FindAsync($"{made.Id}", [], Cancellation),
            new GoodTrial(),
            scenario.Lab.Silent,
            Cancellation
        );

        var message = string.Join('\n', held.Report.Findings);
        Assert.True(held.Report.Outcome == DrillOutcome.Passed, message);
        var proofs = await KeysAsync($"{scenario.Lab.Layout.ProofsPrefix}{made.Id}/");
        Assert.Contains(proofs, key => key.EndsWith("-opened.json", StringComparison.Ordinal));
        Assert.Contains(proofs, key => key.EndsWith("-proven.json", StringComparison.Ordinal));
        // the report and the page, each with its signature
        Assert.Equal(4, (await KeysAsync($"{held.Key}"[..^StoreLayout.DrillSuffix.Length])).Count);
        var evidence = new DrillLog(scenario.Lab.Layout, [scenario.Lab.SigningKey.Public]);
        Assert.Equal(
            made.Id,
            Assert.Single(await evidence.ReadAsync(scenario.As("dr-restorer"), 1, Cancellation)).Point
        );
    }

    [Theory]
    [InlineData("dr-writer", "delete", "points")]
    [InlineData("dr-writer", "delete", "proofs")]
    [InlineData("dr-writer", "delete", "drills")]
    [InlineData("dr-prover", "put", "points")]
    [InlineData("dr-prover", "put", "holds")]
    [InlineData("dr-prover", "put", "leases")]
    [InlineData("dr-prover", "delete", "points")]
    [InlineData("dr-prover", "delete", "proofs")]
    [InlineData("dr-prover", "delete", "drills")]
    [InlineData("dr-pruner", "put", "points")]
    [InlineData("dr-pruner", "put", "proofs")]
    [InlineData("dr-pruner", "delete", "drills")]
    [InlineData("dr-restorer", "put", "proofs")]
    [InlineData("dr-restorer", "put", "leases")]
    [InlineData("dr-restorer", "delete", "points")]
    public async Task Operations_outside_a_role_are_refused(string role, string verb, string folder)
    {
        var key = $"dr/production/{folder}/refused-{role}-{verb}";
        await scenario.Lab.Store.PutAsync($"{key}-there", [1], Cancellation);

        var error = await Assert.ThrowsAsync<StoreException>(() =>
            verb == "put"
                ? scenario.As(role).PutAsync(key, [1], Cancellation)
                : scenario.As(role).DeleteAsync(ObjectKey.Parse($"{key}-there"), Cancellation)
        );

        Assert.Equal(StoreErrorKind.Denied, error.Kind);
        Assert.Null(await scenario.Lab.Store.FindAsync(key, Cancellation));
        Assert.NotNull(await scenario.Lab.Store.FindAsync($"{key}-there", Cancellation));
    }

    [Fact]
    public async Task Stolen_writer_keys_can_spoil_a_point_temporarily_but_destroy_nothing()
    {
        var id = (await scenario.Lab.Backup(scenario.As("dr-writer"), Source).RunAsync(Cancellation)).Id;
        var manifest = scenario.Lab.Layout.Manifest(id).ToString();
        using var thief = scenario.Thief("dr-writer");
        using var owner = S3TestStores.Client(scenario.Options.Endpoint!);
        var whole = (await thief.GetObjectMetadataAsync(scenario.Options.Bucket, manifest, Cancellation)).VersionId;

        await RefusedAsync(() => thief.DeleteObjectAsync(scenario.Options.Bucket, manifest, Cancellation));
        await RefusedAsync(() => thief.DeleteObjectAsync(scenario.Options.Bucket, manifest, whole, Cancellation));
        await RefusedAsync(() => thief.DeleteBucketPolicyAsync(scenario.Options.Bucket, Cancellation));
        var junk = new PutObjectRequest
        {
            BucketName = scenario.Options.Bucket,
            Key = manifest,
            ContentBody = "junk",
        };
        var spoilt = (await thief.PutObjectAsync(junk, Cancellation)).VersionId;

        await Assert.ThrowsAnyAsync<DrException>(() => OpenAsync(id));
        await owner.DeleteObjectAsync(scenario.Options.Bucket, manifest, spoilt, Cancellation);
        Assert.Equal(id, (await OpenAsync(id)).Id);
    }

    [Fact]
    public async Task The_writer_may_lock_what_it_writes_and_the_check_of_such_a_store_passes()
    {
        var rule = new S3ObjectLock(S3LockMode.Governance, 1);
        var writer = scenario.As("dr-writer", rule);

        var probed = await new StoreProbe(writer, scenario.Lab.Layout, scenario.Lab.Random).RunAsync(Cancellation);
        var made = await scenario.Lab.Backup(writer, Source).RunAsync(Cancellation);

        Assert.EndsWith("since it is locked, also as a multipart upload", probed, StringComparison.Ordinal);
        var locked = await Assert.ThrowsAsync<StoreException>(() =>
            scenario.As("dr-pruner", rule).DeleteAsync(scenario.Lab.Layout.Manifest(made.Id), Cancellation)
        );
        Assert.Equal(StoreErrorKind.Denied, locked.Kind);

        // a prune takes the lease, which is locked too, and skips what it may not remove yet
        scenario.Lab.Clock.Advance(TimeSpan.FromDays(1));
        await scenario.Lab.Backup(scenario.As("dr-writer"), Source).RunAsync(Cancellation);
        var pruned = await scenario
            .Lab.Pruner(s_newestAlone, scenario.As("dr-pruner", rule))
            .RunAsync(int.MaxValue, Cancellation);
        Assert.DoesNotContain(made.Id, pruned.Removed);
    }

    private static async Task RefusedAsync(Func<Task> attempt) =>
        Assert.Equal("AccessDenied", (await Assert.ThrowsAsync<AmazonS3Exception>(attempt)).ErrorCode);

    private Task<RecoveryPoint> OpenAsync(RecoveryPointId id) =>
        new Catalog(scenario.As("dr-restorer"), scenario.Lab.Layout, [scenario.Lab.SigningKey.Public]).OpenAsync(
            id,
            Cancellation
        );

    private Task<List<string>> KeysAsync(string prefix) => scenario.As("dr-restorer").KeysAsync(prefix, Cancellation);

    private Proof ProofOf(RecoveryPoint point) =>
        new()
        {
            Id = point.Id,
            Cluster = point.Cluster,
            ManifestDigest = point.ManifestDigest,
            Level = ProofLevel.Opened,
            Passed = true,
            At = scenario.Lab.Clock.GetUtcNow(),
            By = new CreatedBy("dr-test", "0", "test"),
            Findings = [],
        };

    /// <summary>A successful restore. Only the records written about it matter here.</summary>
    private sealed class GoodTrial : IDrillTrial
    {
        public DrillPlace Place => DrillPlace.Sandbox;

        public IReadOnlyList<string> Machines => [];

        public Task<TrialReport> RunAsync(
            RestoreSource.FromPoint source,
            IProgress<RunEvent> progress,
            CancellationToken cancellationToken
        ) => Task.FromResult(new TrialReport { Passed = true });
    }
}

/// <summary>Also tests the limit on locks, which Ceph ignores and the released policies lack.</summary>
public sealed class MinioRoleTests(MinioRoleScenario scenario) : S3RoleTests(scenario), IClassFixture<MinioRoleScenario>
{
    private readonly MinioRoleScenario _scenario = scenario;

    [Theory]
    [InlineData("dr-writer", "points")]
    [InlineData("dr-prover", "proofs")]
    [InlineData("dr-pruner", "leases")]
    public async Task No_role_can_extend_a_lock_beyond_120_days(string role, string folder)
    {
        var stop = TestContext.Current.CancellationToken;
        var key = ObjectKey.Parse($"dr/production/{folder}/long-lock");
        var store = _scenario.As(role, new S3ObjectLock(S3LockMode.Governance, 119));
        await store.PutAsync($"{key}", [1], stop);

        var error = await Assert.ThrowsAsync<StoreException>(() =>
            store.ExtendLockAsync(key, DateTimeOffset.UtcNow.AddYears(5), stop)
        );

        Assert.Equal(StoreErrorKind.Denied, error.Kind);
        Assert.InRange(
            (await store.FindLockAsync(key, stop))!.Value,
            DateTimeOffset.UtcNow.AddDays(118),
            DateTimeOffset.UtcNow.AddDays(120)
        );
    }
}

public sealed class ReleasedRoleTests(ReleasedRoleScenario scenario)
    : S3RoleTests(scenario),
        IClassFixture<ReleasedRoleScenario>;

[Slow]
public sealed class RadosRoleTests(RadosRoleScenario scenario)
    : S3RoleTests(scenario),
        IClassFixture<RadosRoleScenario>;
