using Dr.Infrastructure.Retrying;
using Dr.Infrastructure.Yaml;

namespace Dr.Infrastructure.S3;

/// <summary>The section <c>store.s3</c>.</summary>
public static class S3Binding
{
    private static readonly S3StoreOptions s_standard = new() { Bucket = "standard" };

    public static S3StoreOptions Bind(YamlSection section)
    {
        var options = new S3StoreOptions
        {
            Bucket = section.RequiredText("bucket"),
            Region = section.OptionalText("region"),
            Endpoint = section.Optional<Uri?>("endpoint", YamlValues.HttpUrl, null),
            PathStyle = section.Optional("pathStyle", YamlValues.Boolean, s_standard.PathStyle),
            Profile = section.OptionalText("profile"),
            Ca = section.OptionalPath("ca"),
            Encryption = section.Section("encryption", BindEncryption),
            ObjectLock = section.Section("objectLock", BindLock),
            RequestChecksums = section.Optional(
                "requestChecksums",
                YamlValues.Word<S3RequestChecksums>,
                s_standard.RequestChecksums
            ),
            ConditionalPuts = section.Optional<S3ConditionalPuts?>(
                "conditionalPuts",
                text => YamlValues.Word<S3ConditionalPuts>(text),
                null
            ),
            PartSize = (int)Math.Min(section.Optional("partSize", YamlValues.Bytes, s_standard.PartSize), int.MaxValue),
            Concurrency = section.Optional("concurrency", YamlValues.WholeNumber, s_standard.Concurrency),
            StallTimeout = section.Optional("stallTimeout", YamlValues.Duration, s_standard.StallTimeout),
            ConnectTimeout = section.Optional("connectTimeout", YamlValues.Duration, s_standard.ConnectTimeout),
            Retry = BindRetry(section.SectionOrEmpty("retry")),
        };
        foreach (var (key, message) in options.Bucket.Length > 0 ? options.Problems() : [])
        {
            section.Problem(key, message);
        }

        return options;
    }

    private static S3Encryption BindEncryption(YamlSection section) =>
        new(section.Required("mode", YamlValues.Word<S3EncryptionMode>), section.OptionalText("key"));

    private static S3ObjectLock BindLock(YamlSection section) =>
        new(section.Required("mode", YamlValues.Word<S3LockMode>), section.Required("days", YamlValues.WholeNumber));

    private static RetryOptions BindRetry(YamlSection section) =>
        new()
        {
            MaxAttempts = section.Optional("maxAttempts", YamlValues.WholeNumber, s_standard.Retry.MaxAttempts),
            MaxTime = section.Optional("maxTime", YamlValues.Duration, s_standard.Retry.MaxTime),
            FirstDelay = section.Optional("firstDelay", YamlValues.Duration, s_standard.Retry.FirstDelay),
            MaxDelay = section.Optional("maxDelay", YamlValues.Duration, s_standard.Retry.MaxDelay),
        };
}
