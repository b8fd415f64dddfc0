using System.Security.Cryptography;
using System.Text.Json;
using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Json;

namespace Dr.Restore.Commands;

/// <summary>Keeps the summaries of verified points between runs of <c>list</c>. No other command reads it.</summary>
/// <remarks>
/// The file is a checksum followed by JSON. The checksum also covers the store, the trusted keys and the build, so a file that is
/// damaged or was written for anything else is ignored.
/// </remarks>
internal sealed class ListCache(string state, ConfiguredPoints points, TimeProvider clock)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    // About 200,000 points.
    private const int LargestFile = 64 * 1024 * 1024;

    // Bit rot changes neither size nor time, so only reading all points again reveals it.
    private static readonly TimeSpan s_lifetime = TimeSpan.FromDays(7);

    // Another build may derive a different summary from the same documents.
    private readonly byte[] _scope = DrJson.ToBytes<string[]>([
        $"{typeof(PointSummary).Module.ModuleVersionId}",
        points.Reader.Description,
        points.Layout.PointsPrefix,
        .. points.Trusted.Select(key => key.ToPem()).Order(StringComparer.Ordinal),
    ]);

    private readonly string _file = Path.Combine(state, "list-cache", $"{points.Layout.Cluster}.cache");

    public async Task<SummaryListing> ListAsync(CancellationToken cancellationToken)
    {
        var now = clock.GetUtcNow();
        var before = Read() is { } found && (now - found.Since).Duration() < s_lifetime ? found : new Content(now, []);
        var listing = await SummaryListing.ReadAsync(points.Catalog, points.Reader, before.Points, cancellationToken);
        if (
            !listing
                .Cacheable.Select(summary => summary.Fingerprint)
                .SequenceEqual(before.Points.Select(point => point.Fingerprint))
        )
        {
            Write(before with { Points = listing.Cacheable });
        }

        return listing;
    }

    private Content? Read()
    {
        try
        {
            if (new FileInfo(_file) is not { Exists: true, Length: > SHA256.HashSizeInBytes and < LargestFile })
            {
                return null;
            }

            var bytes = File.ReadAllBytes(_file).AsSpan();
            var json = bytes[Math.Min(bytes.Length, SHA256.HashSizeInBytes)..];
            return bytes.StartsWith(ChecksumOf(json))
                ? JsonSerializer.Deserialize<Content>(json, DrJson.Options)
                : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            // All points are read from the store instead.
            return null;
        }
    }

    private void Write(Content content)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(content, DrJson.Line);
        var temporary = $"{_file}.new";
        try
        {
            // Two calls, because the mode applies only to the last folder of a path.
            Directory.CreateDirectory(state, OwnerOnly | UnixFileMode.UserExecute);
            Directory.CreateDirectory(Path.GetDirectoryName(_file)!, OwnerOnly | UnixFileMode.UserExecute);
            // A new file, so that root never writes through a link. If two runs collide, the checksum rejects the result.
            File.Delete(temporary);
            var options = new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = OwnerOnly,
            };
            using (var stream = new FileStream(temporary, options))
            {
                stream.Write(ChecksumOf(json));
                stream.Write(json);
            }

            File.Move(temporary, _file, overwrite: true);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The list is complete without the cache, and must work on a read-only or full disk.
        }
    }

    private byte[] ChecksumOf(ReadOnlySpan<byte> json) => HMACSHA256.HashData(_scope, json);

    /// <param name="Since">When all points were last read from the store.</param>
    private sealed record Content(DateTimeOffset Since, IReadOnlyList<CachedSummary> Points);
}
