using System.Threading.Channels;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Client.Wire;
using Google.Protobuf;

namespace Dr.Sources.Etcd.Changes;

/// <summary>Receives a watch of the whole keyspace in the background, so that a slow store does not delay the time of receipt.</summary>
internal sealed class WatchInbox : IAsyncDisposable
{
    // Beyond this, the member holds the events. It serves a slow watcher from its database.
    private const long MaxWaiting = 4 << 20;
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    private readonly Channel<Received> _received = Channel.CreateUnbounded<Received>();
    private readonly CancellationTokenSource _stop = new();
    private readonly TimeProvider _clock;
    private readonly Task _receiving;
    private long _waiting;

    public WatchInbox(EtcdMember member, long firstRevision, TimeProvider clock)
    {
        _clock = clock;
        _receiving = ReceiveAsync(member, firstRevision, _stop.Token);
    }

    /// <summary>The next response; null if none arrives in time.</summary>
    /// <exception cref="EtcdException">The watch has ended.</exception>
    public async Task<Received?> ReadAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (!_received.Reader.TryRead(out var next))
        {
            using var late = new CancellationTokenSource(timeout, _clock);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
            try
            {
                await _received.Reader.WaitToReadAsync(either.Token);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                return null;
            }

            next = await _received.Reader.ReadAsync(cancellationToken);
        }

        Interlocked.Add(ref _waiting, -next.Size);
        return next;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _receiving;
        _stop.Dispose();
    }

    private async Task ReceiveAsync(EtcdMember member, long firstRevision, CancellationToken cancellationToken)
    {
        // The range from one zero byte to one zero byte is the whole keyspace.
        var all = ByteString.CopyFrom(0);
        var request = new WatchCreateRequest
        {
            Key = all,
            RangeEnd = all,
            StartRevision = firstRevision,
            Fragment = true,
        };
        try
        {
            // A member that is cut off from its quorum would look idle, and its late events would get a wrong time unnoticed.
            await foreach (var response in member.WatchAsync(request, requiresLeader: true, cancellationToken))
            {
                // The objects of a small response take more memory than its bytes.
                var received = new Received(
                    response,
                    _clock.GetUtcNow(),
                    response.CalculateSize() + (256 * (1 + response.Events.Count))
                );
                Interlocked.Add(ref _waiting, received.Size);
                _received.Writer.TryWrite(received);
                while (Interlocked.Read(ref _waiting) > MaxWaiting)
                {
                    await Task.Delay(s_pause, _clock, cancellationToken);
                }
            }

            throw new EtcdException(
                EtcdErrorKind.Unreachable,
                $"the etcd member {member.Endpoint} ended the watch",
                "check the member's log"
            );
        }
        catch (Exception exception)
        {
            // The reader gets the failure after the responses before it.
            _received.Writer.Complete(exception);
        }
    }

    public sealed record Received(WatchResponse Response, DateTimeOffset Time, int Size);
}
