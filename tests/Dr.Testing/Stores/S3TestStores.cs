using System.Runtime.CompilerServices;
using Amazon.S3;
using Amazon.S3.Model;
using Dr.Infrastructure.Retrying;
using Dr.Infrastructure.S3;
using Dr.Randomness;
using Dr.Testing.Servers;

namespace Dr.Testing.Stores;

/// <summary>Dr stores on a real S3 server. As in production, credentials come from the environment or a profile file.</summary>
public static class S3TestStores
{
    /// <summary>A profile with the credentials of <see cref="GarageServer"/>; the file is named by AWS_SHARED_CREDENTIALS_FILE.</summary>
    public const string GarageProfile = "dr-garage";

    /// <summary>A profile whose secret does not belong to its key.</summary>
    public const string WrongProfile = "dr-wrong";

    public const string WrongSecret = "this-is-not-the-secret-of-the-key";

    private static int s_buckets;

    /// <summary>The users of deploy/s3: names, access keys and profiles are the same.</summary>
    public static IReadOnlyList<string> Roles { get; } = ["dr-writer", "dr-prover", "dr-pruner", "dr-restorer"];

    public static string SecretOf(string role) => $"{role}-secret-of-no-value";

    /// <summary>Creates the users of <see cref="Roles"/> with the policies in a folder.</summary>
    public static Task CreateRolesAsync(
        this MinioServer server,
        string policies,
        string bucket,
        CancellationToken cancellationToken
    ) =>
        Task.WhenAll(
            Roles.Select(role =>
                server.CreateUserAsync(
                    role,
                    SecretOf(role),
                    File.ReadAllText(Path.Combine(policies, $"{role["dr-".Length..]}.json"))
                        .Replace("BUCKET", bucket, StringComparison.Ordinal),
                    cancellationToken
                )
            )
        );

    /// <summary>A few fast retries, so that failure tests finish quickly.</summary>
    public static RetryOptions QuickRetry { get; } =
        new()
        {
            MaxAttempts = 4,
            FirstDelay = TimeSpan.FromMilliseconds(20),
            MaxTime = TimeSpan.FromSeconds(20),
        };

    public static S3StoreOptions Options(RadosGateway gateway, string bucket, Uri? endpoint = null) =>
        Options(endpoint ?? gateway.Endpoint, bucket);

    public static S3StoreOptions Options(Uri endpoint, string bucket) =>
        new()
        {
            Bucket = bucket,
            Endpoint = endpoint,
            PathStyle = true,
            PartSize = 5 << 20,
            Retry = QuickRetry,
        };

    public static S3ObjectStore Open(S3StoreOptions options, TimeProvider? clock = null) =>
        new(options, clock ?? TimeProvider.System, new SystemRandomSource());

    public static async Task<S3ObjectStore> CreateAsync(RadosGateway gateway, CancellationToken cancellationToken) =>
        Open(await BucketAsync(gateway, objectLock: false, cancellationToken));

    /// <summary>Creates a bucket and returns its owner's options.</summary>
    public static async Task<S3StoreOptions> BucketAsync(
        RadosGateway gateway,
        bool objectLock,
        CancellationToken cancellationToken
    ) => Options(gateway, await gateway.CreateBucketAsync(objectLock, cancellationToken));

    /// <summary>Creates a bucket and returns its owner's options. All puts are conditional.</summary>
    public static async Task<S3StoreOptions> BucketAsync(
        MinioServer minio,
        bool objectLock,
        CancellationToken cancellationToken
    )
    {
        var bucket = $"bucket-{Interlocked.Increment(ref s_buckets)}";
        using var client = Client(minio.Endpoint);
        var request = new PutBucketRequest { BucketName = bucket, ObjectLockEnabledForBucket = objectLock };
        await client.PutBucketAsync(request, cancellationToken);
        return Options(minio.Endpoint, bucket) with { ConditionalPuts = S3ConditionalPuts.All };
    }

    /// <summary>A plain SDK client with the keys of one of <see cref="Roles"/>, or of the owner of all buckets.</summary>
    public static AmazonS3Client Client(Uri endpoint, string? role = null) =>
        role is null
            ? RadosGateway.ClientOf(endpoint, RadosGateway.UserAccessKey, RadosGateway.UserSecretKey)
            : RadosGateway.ClientOf(endpoint, role, SecretOf(role));

    /// <summary>A profile file with the bucket owner's keys, for processes that do not inherit the test environment.</summary>
    public static string OwnersProfile => Profile("default", RadosGateway.UserAccessKey, RadosGateway.UserSecretKey);

    private static string CredentialsFile => Path.Combine(Path.GetTempPath(), $"dr-test-aws-{Environment.ProcessId}");

    private static string Profile(string name, string accessKey, string secretKey) =>
        $"[{name}]\naws_access_key_id = {accessKey}\naws_secret_access_key = {secretKey}\n";

    // why: the SDK reads the environment and the file only once, on first use by any test; RADOS Gateway and MinIO have the same owner
#pragma warning disable CA2255 // why: the test kit acts as an application here
    [ModuleInitializer]
#pragma warning restore CA2255
    internal static void PrepareCredentials()
    {
        string[] profiles =
        [
            Profile(GarageProfile, GarageServer.KeyId, GarageServer.Secret),
            Profile(WrongProfile, RadosGateway.UserAccessKey, WrongSecret),
            .. Roles.Select(role => Profile(role, role, SecretOf(role))),
        ];
        File.WriteAllText(CredentialsFile, string.Concat(profiles));
        AppDomain.CurrentDomain.ProcessExit += (_, _) => File.Delete(CredentialsFile);
        Environment.SetEnvironmentVariable("AWS_SHARED_CREDENTIALS_FILE", CredentialsFile);
        Environment.SetEnvironmentVariable("AWS_ACCESS_KEY_ID", RadosGateway.UserAccessKey);
        Environment.SetEnvironmentVariable("AWS_SECRET_ACCESS_KEY", RadosGateway.UserSecretKey);
        // why: without a region, the SDK would query the instance metadata service, and wait for a timeout if there is none
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
    }
}
