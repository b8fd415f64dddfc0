using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.Retrying;
using Dr.Infrastructure.S3;
using Dr.Infrastructure.Stores;
using Dr.Infrastructure.Yaml;
using Dr.Stores;

namespace Dr.Application.Configuration;

/// <summary>Where recovery points are stored: exactly one kind of store.</summary>
public sealed record StoreOptions
{
    public required IStoreSettings Settings { get; init; }

    /// <summary>The part of the bucket or folder that is Dr's; may be empty.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>
    /// The limit in bytes per second for the uploads of <c>dr-service</c>, and separately for its downloads. All clusters share it.
    /// Null for no limit.
    /// </summary>
    public long? Bandwidth { get; init; }

    /// <summary>Enforces <see cref="Bandwidth"/>. Only <c>dr-service</c> sets it; a restore is never throttled.</summary>
    public StoreLimits? Limits { get; init; }

    internal string? Location => Settings.Locate(Prefix);

    /// <summary>For a request that must not keep the user waiting if the store is down.</summary>
    public StoreOptions WithoutRetries() => WithRetry(retry => retry with { MaxAttempts = 1 });

    public StoreOptions WithRetry(Func<RetryOptions, RetryOptions> change) =>
        this with
        {
            Settings = Settings.WithRetry(change),
        };

    /// <param name="what">The section, for errors.</param>
    internal static StoreOptions Bind(YamlSection section, string what = "'store'")
    {
        IStoreSettings?[] kinds = [section.Section("file", BindFile), section.Section("s3", S3Binding.Bind)];
        var options = new StoreOptions
        {
            Settings = kinds.LastOrDefault(kind => kind is not null) ?? new FileSystemStoreOptions { Root = "" },
            Prefix = section.Optional("prefix", ValidPrefix, ""),
            Bandwidth = section.Optional<long?>("bandwidth", ValidBandwidth, null),
        };
        if (kinds.Count(kind => kind is not null) != 1)
        {
            section.Problem($"{what} must hold exactly one of 'file' and 's3'");
        }

        return options;
    }

    private static FileSystemStoreOptions BindFile(YamlSection section) =>
        new() { Root = section.RequiredPath("directory"), MountPoint = section.OptionalPath("mountPoint") };

    // A capture waits for its upload, and no server keeps a snapshot open forever.
    private static long? ValidBandwidth(string text) =>
        YamlValues.Bytes(text) is >= 1 << 20 and var bytes
            ? bytes
            : throw new FormatException($"'{text}' is too low; at least 1MiB per second is needed");

    private static string ValidPrefix(string text) =>
        ObjectKey.TryParse(text.Trim('/'), out _)
            ? text.Trim('/')
            : throw new FormatException($"'{text}' must consist of letters, digits and . _ - /");
}
