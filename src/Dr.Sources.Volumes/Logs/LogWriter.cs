using Dr.Modules.Sources;
using Dr.Segments;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Logs;

/// <summary>
/// Appends to the log of one database. One segment is stored in the background while the next is filled. Other threads may only read
/// <see cref="End"/> and <see cref="Last"/>, and call <see cref="Cover"/>.
/// </summary>
/// <param name="indexed">Its entry in the last index.</param>
internal sealed class LogWriter(StreamEnd indexed, LogUploads uploads, SourceContext context, TimeSpan every)
    : IAsyncDisposable
{
    private volatile StreamEnd _end = indexed;
    private volatile SegmentHeader? _last;
    private volatile FirstBase? _base;
    private OpenSegment? _open;
    private Task _upload = Task.CompletedTask;
    private long _flushedAt;

    public StreamEnd End => _end;

    /// <summary>The newest stored segment; null if there is none.</summary>
    public SegmentHeader? Last => _last;

    public string Subject { get; set; } = indexed.Subject;

    /// <summary>When a primary of the same database was last found beside the one that is read.</summary>
    public DateTimeOffset OtherPrimaryAt { get; set; }

    /// <summary>False until a chain has started, and after it has ended.</summary>
    public bool HasChain => _open is not null;

    /// <summary>Is replaced whenever a segment is stored.</summary>
    public OpenSegment Open => _open ?? throw new InvalidOperationException("the log has no chain");

    public ChangeFingerprints Fingerprints => uploads.Fingerprints;

    /// <summary>An upload has failed for good, so what was read since is of no use.</summary>
    public bool IsBroken => _upload.IsFaulted;

    public bool IsDue =>
        _upload.IsCompleted
        && (Open.IsIdle || Open.IsFull || Open.IsUrgent || context.Clock.GetElapsedTime(_flushedAt) >= every);

    /// <summary>Completes when the segment before <see cref="Open"/> is stored.</summary>
    public Task Uploaded => _upload;

    /// <summary>Completes when the next capture waits for this log.</summary>
    public Task Awaited => uploads.Signals.Next(_end.Stream!);

    /// <summary>Continues behind the last stored segment, if that is intact.</summary>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        await uploads.RequireMountedAsync(cancellationToken);
        var chains = await StoredChain.ListAsync(uploads.Segments, _end.Stream!, new(0, [_end]), cancellationToken);
        var chain = chains.LastOrDefault();
        if (_end.Chain is { } named && !(named <= chain?.Last.Chain) || chain?.IsCutOff == true)
        {
            var gap = new StreamGap(
                chain?.Until ?? _end.Until,
                context.Clock.GetUtcNow(),
                "its newest segments are missing or damaged"
            );
            _end = _end with { CoveredFrom = null, Gap = gap, Chain = _end.Chain ?? chain?.Last.Chain };
        }
        else if (chain is not null)
        {
            Publish(chain.Last with { Until = chain.Until });
            _open = chain.Last.Gap is null ? new(SegmentWriter.After(chain.Last), chain.Facts, context.State) : null;
            _open?.Confirm(chain.Until);
        }
    }

    /// <param name="position">Its log identifies the database.</param>
    public Task BeginAsync(LogPosition position, LogFacts facts, CancellationToken cancellationToken)
    {
        var header = new SegmentHeader
        {
            Cluster = context.Cluster,
            Source = _end.Stream!,
            Chain = RecoveryPointId.New(facts.Since, _end.Chain, context.Random),
            Number = 1,
            From = position,
            To = position,
            Since = facts.Since,
            Until = facts.Since,
            WrittenAt = facts.Since,
            By = uploads.Template.By,
            KeepSeconds = 0,
        };
        _last = null;
        _open = new(header, facts, context.State);
        return StoreAsync(null, null, cancellationToken);
    }

    /// <summary>Records the first backup that a chain continues, with its next segment.</summary>
    public void Cover(RecoveryPointId chain, DateTimeOffset completedAt, LogPlace end) =>
        _base = new(chain, completedAt, end);

    /// <summary>Starts to store what was read. If nothing was, the index takes the time.</summary>
    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        await _upload;
        if (Open.IsIdle && NewBase() is null)
        {
            _end = _end with { Until = Open.Until };
            return;
        }

        await StoreAsync(null, null, cancellationToken);
    }

    /// <summary>Continues the chain on the timeline of a failover.</summary>
    public Task ForkAsync(LogBranch branch, CancellationToken cancellationToken) =>
        StoreAsync(branch, null, cancellationToken);

    /// <summary>Stores what was read as the last segment of the chain.</summary>
    public async Task EndAsync(string gap, CancellationToken cancellationToken)
    {
        await StoreAsync(null, gap, cancellationToken);
        Open.Dispose();
        _open = null;
        await _upload;
    }

    public async ValueTask DisposeAsync()
    {
        await _upload.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _open?.Dispose();
    }

    private FirstBase? NewBase() =>
        _base is { } found && found.Chain == _last?.Chain && Open.Facts.Base is null ? found : null;

    private async Task StoreAsync(LogBranch? fork, string? gap, CancellationToken cancellationToken)
    {
        await _upload;
        var closed = Open;
        var found = NewBase();
        closed.Facts = closed.Facts with { Base = found?.End ?? closed.Facts.Base };
        (var header, _open) = closed.Close(fork);
        header = header with
        {
            Previous = _last?.OwnDigest,
            SealedTo = _last?.SealedTo,
            SealedSince = _last?.SealedSince,
            CoveredFrom = found?.CompletedAt ?? _last?.CoveredFrom,
            Subject = Subject,
            Gap = gap,
            WrittenAt = context.Clock.GetUtcNow(),
            By = uploads.Template.By,
            KeepSeconds = uploads.Template.KeepSeconds,
        };
        _flushedAt = context.Clock.GetTimestamp();
        _upload = Task.Run(UploadAsync, CancellationToken.None);

        async Task UploadAsync()
        {
            using (closed)
            {
                Publish(
                    await uploads.PutAsync(
                        header,
                        closed.Data,
                        why => _end = _end with { Problem = why },
                        cancellationToken
                    )
                );
            }
        }
    }

    private void Publish(SegmentHeader stored)
    {
        var facts = LogFacts.Of(stored);
        _last = stored;
        _end = new(stored.Subject!, stored.Until)
        {
            Stream = stored.Source,
            Chain = stored.Chain,
            Number = stored.Number,
            CoveredFrom = stored.CoveredFrom,
            IsStopped = facts.IsStopped,
            Gap = stored.Gap is { } gap && !facts.IsRemoved ? new(stored.Until, stored.WrittenAt, gap) : _end.Gap,
        };
    }

    private sealed record FirstBase(RecoveryPointId Chain, DateTimeOffset CompletedAt, LogPlace End);
}
