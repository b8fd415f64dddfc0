using Dr.Errors;
using static Dr.Application.Configuration.YamlQuoting;

namespace Dr.Application.Configuration;

/// <summary>The store that the options of a command name.</summary>
/// <param name="Directory">Null for a bucket.</param>
/// <param name="Yaml">The content of the <c>store:</c> section.</param>
public sealed record StoreChoice(string? Directory, string Yaml)
{
    /// <exception cref="DrException">Not exactly one store is named, or its URL is malformed (<see cref="ErrorCode.Usage"/>).</exception>
    public static StoreChoice Of(string? directory, string? s3, string? endpoint)
    {
        if (directory is not null && s3 is null && endpoint is null)
        {
            return new StoreChoice(directory, $"  file:\n    directory: {Text(directory)}");
        }

        if (directory is not null || s3 is null)
        {
            throw new DrException(
                ErrorCode.Usage,
                "the command needs exactly one store",
                "give --store-directory DIR, or --store-s3 s3://BUCKET/PREFIX, with --store-endpoint URL unless the bucket is at Amazon"
            );
        }

        if (
            !s3.StartsWith("s3://", StringComparison.Ordinal)
            || s3["s3://".Length..].Split('/', 2) is not [{ Length: > 0 } bucket, .. var rest]
        )
        {
            throw new DrException(
                ErrorCode.Usage,
                $"--store-s3: '{s3}' is not the URL of a bucket",
                "write it as s3://BUCKET/PREFIX"
            );
        }

        var prefix = string.Concat(rest).Trim('/');
        return new StoreChoice(
            null,
            $"  s3:\n    bucket: {Text(bucket)}"
                + (endpoint is null ? "" : $"\n    endpoint: {Text(endpoint)}\n    pathStyle: true")
                + (prefix.Length == 0 ? "" : $"\n  prefix: {Text(prefix)}")
        );
    }
}
