using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Retrying;
using Dr.Infrastructure.Stores;
using Dr.Stores;

namespace Dr.Infrastructure.S3;

/// <summary>The settings of a bucket. Holds no secret: credentials come from the AWS chain.</summary>
/// <remarks>The chain: environment, shared profile files, web identity, AssumeRole, SSO, container and instance roles.</remarks>
public sealed record S3StoreOptions : IStoreSettings
{
    public required string Bucket { get; init; }

    /// <summary>For example <c>eu-central-1</c>; null: what the AWS chain says, or <c>us-east-1</c> at a given endpoint.</summary>
    public string? Region { get; init; }

    /// <summary>The URL of an S3-compatible server; null for Amazon S3.</summary>
    public Uri? Endpoint { get; init; }

    /// <summary>Whether the bucket is in the path instead of the host name. Default false; most self-hosted servers need true.</summary>
    public bool PathStyle { get; init; }

    /// <summary>A named profile of the shared files; null (the default) for the whole chain.</summary>
    public string? Profile { get; init; }

    /// <summary>PEM file with the only authorities to trust; null (the default) for <c>AWS_CA_BUNDLE</c>, or else the system's.</summary>
    public string? Ca { get; init; }

    /// <summary>Null (the default) leaves server-side encryption to the bucket.</summary>
    public S3Encryption? Encryption { get; init; }

    /// <summary>Lock objects after Put; null (the default) leaves that to the bucket.</summary>
    public S3ObjectLock? ObjectLock { get; init; }

    /// <summary>Default <see cref="S3RequestChecksums.WhenRequired"/>: older servers refuse checksum trailers.</summary>
    public S3RequestChecksums RequestChecksums { get; init; } = S3RequestChecksums.WhenRequired;

    /// <summary>What of <c>If-None-Match: *</c> the server honours; null (the default): all at Amazon, small objects at an endpoint.</summary>
    public S3ConditionalPuts? ConditionalPuts { get; init; }

    /// <summary>Bytes of one part, 5 to 24 MiB; the parts of huge objects are larger (<see cref="PartPlan"/>). Default 5 MiB.</summary>
    public int PartSize { get; init; } = 5 << 20;

    /// <summary>Parts of one object that are uploaded concurrently, 1 to 4. Default 2.</summary>
    /// <remarks>
    /// Each put buffers at most 48 MiB, whatever this value is (objects above 100 GiB: <see cref="PartPlan"/>). Concurrent puts each fill
    /// one part, and share the in-flight limit of a single put.
    /// </remarks>
    public int Concurrency { get; init; } = 2;

    /// <summary>A connection that is waited on and transfers nothing for this long is closed. Default 60 s.</summary>
    /// <remarks>There is no limit on the time of a whole request, so slow stores work.</remarks>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>How long to wait for a connection. Default 15 s.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(15);

    public RetryOptions Retry { get; init; } = new();

    /// <summary>Read a versioned bucket as it was at this time, and write nothing; null (the default) for its current state.</summary>
    public DateTimeOffset? AsOf { get; init; }

    internal S3ConditionalPuts EffectiveConditionalPuts =>
        ConditionalPuts ?? (Endpoint is null ? S3ConditionalPuts.All : S3ConditionalPuts.SmallObjects);

    /// <summary>Cloudflare R2 requires all parts but the last to have the same size.</summary>
    internal bool HasEqualParts =>
        Endpoint?.Host.EndsWith(".r2.cloudflarestorage.com", StringComparison.Ordinal) == true;

    /// <summary>Everything that is wrong with the options, for the report of configuration errors.</summary>
    public IEnumerable<(string Key, string Message)> Problems()
    {
        if (Bucket.Length is < 3 or > 63)
        {
            yield return ("bucket", "a bucket name must have 3 to 63 characters");
        }

        if (Endpoint is { } endpoint && endpoint.Scheme is not ("http" or "https"))
        {
            yield return ("endpoint", "must begin with http:// or https://");
        }

        if (PartSize is < 5 << 20 or > 24 << 20)
        {
            yield return ("partSize", "5 to 24 MiB");
        }

        if (Concurrency is < 1 or > 4)
        {
            yield return ("concurrency", "1 to 4");
        }

        if (ObjectLock is { RetainDays: < 1 or > 36500 })
        {
            yield return ("objectLock.days", "1 to 36500");
        }

        if (Encryption is { Mode: S3EncryptionMode.S3, Key: not null })
        {
            yield return ("encryption", "takes a key only with `mode: kms`");
        }

        if (StallTimeout < TimeSpan.FromSeconds(1))
        {
            yield return ("stallTimeout", "at least one second");
        }
    }

    public bool LocksObjects => ObjectLock is not null;

    public bool IsReadOnly => AsOf is not null;

    public bool IsOnAnotherMachine() => Endpoint?.IsLoopback != true;

    public string Locate(string prefix) => $"{Endpoint} {Bucket}/{prefix}";

    public string Describe(string prefix) => $"s3://{Bucket}/{prefix} {Endpoint}";

    public IObjectStore Open(ProgramEnvironment environment, StoreLimits? limits)
    {
        var ca = Ca ?? environment.Variable("AWS_CA_BUNDLE");
        var retry = Retry with { OnRetry = environment.OnStoreRetry };
        return new S3ObjectStore(this with { Ca = ca, Retry = retry }, environment.Clock, environment.Random)
        {
            Limits = limits,
        };
    }

    public IStoreSettings WithRetry(Func<RetryOptions, RetryOptions> change) => this with { Retry = change(Retry) };

    public IStoreSettings At(DateTimeOffset time) => this with { AsOf = time };

    public IStoreSettings FromKit(Func<string, string?> variable, Func<string?> writeCa) =>
        this with
        {
            Profile = (variable("AWS_ACCESS_KEY_ID") ?? variable("AWS_PROFILE")) is null ? Profile : null,
            Ca = Ca is null ? null : writeCa(),
        };

    public (IStoreSettings, string) MovedFrom(IStoreSettings old, string oldPrefix, string prefix) =>
        (Endpoint is null && old is S3StoreOptions server ? server with { Bucket = Bucket } : this, prefix);

    public (string, IReadOnlyList<(string, string?)>) ToKeys() =>
        ("s3", [("bucket", Bucket), ("endpoint", Endpoint?.OriginalString), ("pathStyle", PathStyle ? "true" : null)]);
}
