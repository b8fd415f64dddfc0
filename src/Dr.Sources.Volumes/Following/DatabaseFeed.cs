using Dr.Findings;
using Dr.Modules.Sources;
using Dr.Segments;
using Dr.Sources.Volumes.Capture;

namespace Dr.Sources.Volumes.Following;

/// <summary>Writes the index of the databases' logs. The instance that writes it also follows those logs.</summary>
internal sealed class DatabaseFeed(
    VolumeOptions options,
    SourceContext context,
    SegmentReader segments,
    SegmentSigner signer
) : IChangeFeed
{
    private volatile SegmentHeader _next = null!;
    private FollowedDatabases? _databases;

    public Task<Finding?> CheckAsync(CancellationToken cancellationToken) => Task.FromResult<Finding?>(null);

    public async Task FollowAsync(SegmentWriter writer, TimeSpan every, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(every, context.Clock);
        do
        {
            writer.Index = new(every.TotalSeconds, _databases?.ListEnds() ?? writer.Index?.Streams ?? []);
            await writer.ConfirmAsync(context.Clock.GetUtcNow(), cancellationToken);
            _next = writer.Next;

            // They outlast an outage of the store, so that their servers keep the log meanwhile.
            _databases ??= new(
                options,
                context,
                new(segments, signer, () => _next, context.Clock) { Signals = options.Followers },
                writer.Index
            );
        } while (await timer.WaitForNextTickAsync(cancellationToken));
    }

    public async Task ReleaseAsync()
    {
        if (Interlocked.Exchange(ref _databases, null) is { } databases)
        {
            await databases.DisposeAsync();
        }
    }
}
