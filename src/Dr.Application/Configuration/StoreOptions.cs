using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.S3;
using Dr.Infrastructure.Yaml;
using Dr.Stores;

namespace Dr.Application.Configuration;

/// <summary>Where recovery points are stored: exactly one kind of store.</summary>
public sealed record StoreOptions
{
    public FileSystemStoreOptions? File { get; init; }

    public S3StoreOptions? S3 { get; init; }

    /// <summary>The part of the bucket or folder that is Dr's; may be empty.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>
    /// The limit in bytes per second for the uploads of <c>dr-service</c>, and separately for its reads of points. All clusters share it.
    /// Null for no limit.
    /// </summary>
    public long? Bandwidth { get; init; }

    /// <summary>The rate limit for reading points. Only <c>dr-service</c> sets it; a restore is never throttled.</summary>
    public BandwidthLimiter? Reading { get; init; }

    /// <summary>Equal for two stores that are evidently the same; null if it is not configured correctly.</summary>
    internal string? Location =>
        S3 is { } s3 ? $"{s3.Endpoint} {s3.Bucket}/{Prefix}"
        : File is { Root: [_, ..] root } ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(Path.Join(root, Prefix)))
        : null;

    /// <param name="what">The section, for errors.</param>
    internal static StoreOptions Bind(YamlSection section, string what = "'store'")
    {
        var options = new StoreOptions
        {
            File = section.Section("file", BindFile),
            S3 = section.Section("s3", S3Binding.Bind),
            Prefix = section.Optional("prefix", ValidPrefix, ""),
            Bandwidth = section.Optional<long?>("bandwidth", ValidBandwidth, null),
        };
        if (options.File is null == options.S3 is null)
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
