namespace Dr.Stores;

/// <summary>The rate limits that all connections of a process to one store share, one for each direction.</summary>
public sealed class StoreLimits(long bytesPerSecond, TimeProvider clock)
{
    private readonly BandwidthLimiter _uploads = new(bytesPerSecond, clock);

    public BandwidthLimiter Downloads { get; } = new(bytesPerSecond, clock);

    public Stream Upload(ObjectKey key, Stream content) => Limit(_uploads, $"{key}", content);

    public Stream Download(ObjectKey key, Stream content) => Limit(Downloads, $"{key}", content);

    // Documents are small, and neither a lease nor a listing may wait for a transfer. Points and segments go before shared data.
    private static Stream Limit(BandwidthLimiter limiter, string key, Stream content) =>
        Path.GetExtension(key) switch
        {
            ".json" or StoreLayout.SignatureSuffix => content,
            "" => limiter.Slow(content, isBulk: true),
            _ => limiter.Slow(content),
        };
}
