using Amazon.S3;
using Amazon.S3.Model;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Retrying;
using Dr.Randomness;
using Dr.Segments;
using Dr.Stores;

namespace Dr.Infrastructure.S3;

/// <summary>Objects in a bucket of Amazon S3 or an S3-compatible server.</summary>
/// <remarks>
/// A put takes constant memory, sends each byte once with its checksum, and compares what the store says it got. When
/// the network fails at the very end of a put, the store may finish it later: then a whole object appears, never half of one.
/// On a server without conditional completion (<see cref="S3ConditionalPuts"/>) two large puts of one key at once may both
/// be accepted; the overwritten put fails if that can be detected.
/// </remarks>
public sealed class S3ObjectStore
    : IObjectStore,
        IUnfinishedPuts,
        IGuardedObjects,
        ILockingStore,
        IBatchDeletion,
        IVersionedStore,
        ICheckedStore,
        IDisposable
{
    private static readonly TimeSpan UndoTime = TimeSpan.FromSeconds(20);
    private readonly S3StoreOptions _options;
    private readonly TimeProvider _clock;
    private readonly IRandomSource _random;
    private readonly S3HttpClientFactory _http;
    private readonly AmazonS3Client _client;
    private readonly BlockPool _blocks = new();
    private readonly SendBudget _budget;
    private readonly S3Requests _requests;
    private readonly S3Head _head;
    private readonly S3Reader _reader;
    private readonly S3Locking? _locking;
    private readonly S3Guards _guards;
    private readonly S3BucketAsOf? _asOf;

    /// <exception cref="StoreException">The named profile does not exist. Nothing is sent yet.</exception>
    public S3ObjectStore(S3StoreOptions options, TimeProvider clock, IRandomSource random)
    {
        (_options, _clock, _random) = (options, clock, random);
        _budget = new SendBudget((long)options.Concurrency * options.PartSize);
        var policy = new RetryPolicy(options.Retry, clock, random);
        _http = new S3HttpClientFactory(options, clock);
        _client = S3ClientFactory.Create(options, _http);
        _requests = new S3Requests(_client, options, policy, new S3ErrorMap(options, clock));
        _head = new S3Head(_requests);
        _reader = new S3Reader(_requests, _head, policy);
        _locking = options.ObjectLock is { } rule ? new S3Locking(_requests, rule, clock) : null;
        _guards = new S3Guards(_requests, _head, deletesVersions: _locking is not null);
        _asOf = options.AsOf is { } time ? new S3BucketAsOf(_requests, _reader, time) : null;
    }

    public string Description =>
        $"s3://{_options.Bucket}"
        + (_options.Endpoint is { } endpoint ? $" at {endpoint.Authority}" : "")
        + (_options.AsOf is { } time ? $" as of {RestoreMoment.Text(time)}" : "");

    public TimeSpan? LockPeriod =>
        _asOf is null && _options.ObjectLock is { } rule ? TimeSpan.FromDays(rule.RetainDays) : null;

    /// <summary>Null for no limit.</summary>
    public StoreLimits? Limits { get; init; }

    public StoreCapabilities Capabilities =>
        _options.EffectiveConditionalPuts switch
        {
            S3ConditionalPuts.All => StoreCapabilities.AtomicCreate | StoreCapabilities.AtomicCreateOfAnySize,
            S3ConditionalPuts.SmallObjects => StoreCapabilities.AtomicCreate,
            _ => StoreCapabilities.None,
        } | (_locking is null ? StoreCapabilities.None : StoreCapabilities.ObjectLock);

    public Task PutAsync(ObjectKey key, Stream content, CancellationToken cancellationToken) =>
        PutAsync(key, content, inParts: false, cancellationToken);

    public Task PutInPartsAsync(ObjectKey key, Stream content, CancellationToken cancellationToken) =>
        PutAsync(key, content, inParts: true, cancellationToken);

    private async Task PutAsync(ObjectKey key, Stream content, bool inParts, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        RefuseChange(key);
        if (_locking is not null)
        {
            await _locking.EnsureBucketCanLockAsync(cancellationToken);
        }

        var mark = NewMark();
        try
        {
            var until = _locking?.Until ?? default;
            var version = await PutAsync(
                key,
                Limits?.Upload(key, content) ?? content,
                mark,
                inParts,
                cancellationToken
            );
            if (_locking is not null)
            {
                await _locking.LockAsync(key.ToString(), version, until, keepsMode: false, cancellationToken);
            }
        }
        catch (Exception error)
            when (mark.MayExist && error is not StoreException { Kind: StoreErrorKind.AlreadyExists })
        {
            await UndoAsync(key, mark.Id);
            throw;
        }
    }

    public async Task DeleteAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        RefuseChange(key);

        // In a versioned bucket a plain delete only hides the object, and succeeds even if it is locked.
        var version = _locking is null ? null : (await _head.FindAsync(key, cancellationToken))?.VersionId;
        await DeleteAsync(key, version, cancellationToken);
    }

    public async Task<Stream> OpenAsync(ObjectKey key, long offset, long? count, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        var stored = await (
            _asOf?.OpenAsync(key, offset, count, cancellationToken)
            ?? _reader.OpenAsync(key, null, offset, count, cancellationToken)
        );
        return Limits?.Download(key, stored) ?? stored;
    }

    public async Task<ObjectEntry?> FindAsync(ObjectKey key, CancellationToken cancellationToken) =>
        _asOf is not null ? await _asOf.FindAsync(key, cancellationToken)
        : await _head.FindAsync(key, cancellationToken) is { } found
            ? new ObjectEntry(
                key,
                found.ContentLength,
                new DateTimeOffset((found.LastModified ?? default).ToUniversalTime())
            )
        : null;

    public IAsyncEnumerable<ObjectEntry> ListAsync(string prefix, CancellationToken cancellationToken) =>
        _asOf?.ListAsync(prefix, cancellationToken)
        ?? new S3Listing(_requests).EntriesAsync(prefix, null, cancellationToken);

    public IAsyncEnumerable<ObjectEntry> ListAfterAsync(
        string prefix,
        string after,
        CancellationToken cancellationToken
    ) =>
        _asOf?.ListAsync(prefix, cancellationToken).Where(entry => string.CompareOrdinal($"{entry.Key}", after) > 0)
        ?? new S3Listing(_requests).EntriesAsync(prefix, after, cancellationToken);

    public async Task<ObjectPage> ListPageAsync(string prefix, string after, CancellationToken cancellationToken) =>
        (_asOf is null ? await new S3Listing(_requests).FindPageAsync(prefix, after, cancellationToken) : null)
        ?? new(await ListAfterAsync(prefix, after, cancellationToken).ToListAsync(cancellationToken), IsLast: true);

    // With Object Lock, each object's version must be looked up and deleted.
    public async Task<bool> TryDeleteAsync(IReadOnlyList<ObjectKey> keys, CancellationToken cancellationToken) =>
        _asOf is null && _locking is null && await S3BatchDeletion.TryAsync(_requests, keys, cancellationToken);

    public Task<int> SweepUnfinishedPutsAsync(string prefix, TimeSpan olderThan, CancellationToken cancellationToken) =>
        new S3UnfinishedUploads(_requests).AbortAsync(prefix, _clock.GetUtcNow() - olderThan, cancellationToken);

    public Task<ObjectGuard> FindGuardAsync(ObjectKey key, CancellationToken cancellationToken) =>
        _guards.FindAsync(key, cancellationToken);

    public Task<DateTimeOffset?> FindLockAsync(ObjectKey key, CancellationToken cancellationToken) =>
        _locking!.FindAsync($"{key}", cancellationToken);

    public Task ExtendLockAsync(ObjectKey key, DateTimeOffset until, CancellationToken cancellationToken) =>
        _locking!.LockAsync($"{key}", null, until, keepsMode: true, cancellationToken);

    public Task<HiddenPoints?> FindHiddenAsync(
        StoreLayout layout,
        Func<RecoveryPointId, bool> isWanted,
        CancellationToken cancellationToken
    ) => S3HiddenPoints.FindAsync(new S3Versions(_requests), layout, _locking is not null, isWanted, cancellationToken);

    /// <inheritdoc cref="S3BucketRules"/>
    public Task<IReadOnlyList<Finding>> CheckRulesAsync(StoreLayout layout, CancellationToken cancellationToken) =>
        new S3BucketRules(_requests, _options.ObjectLock).CheckAsync(layout.Root, cancellationToken);

    public void Dispose()
    {
        _client.Dispose();
        _http.Dispose();
        _budget.Dispose();
    }

    private async Task<string?> PutAsync(
        ObjectKey key,
        Stream content,
        PutMark mark,
        bool inParts,
        CancellationToken cancellationToken
    )
    {
        using var first = new PartBuffer(_blocks);
        var more = await first.FillAsync(content, _options.PartSize, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        if (more || inParts)
        {
            var put = new MultipartPut(_requests, _head, _options, _blocks, _budget, _clock);
            return await put.RunAsync(key, first, content, mark, cancellationToken);
        }

        var small = new SmallPut(_requests, _head, _options.EffectiveConditionalPuts, _locking?.ForNewObject);
        return await small.RunAsync(key, first, mark, cancellationToken);
    }

    /// <summary>A put that failed after its data was sent may still have created the object. If so, this deletes it.</summary>
    private async Task UndoAsync(ObjectKey key, string putId)
    {
        using var limit = new CancellationTokenSource(UndoTime, _clock);
        try
        {
            if (await _head.FindOwnAsync(key, putId, limit.Token) is { } own)
            {
                await DeleteAsync(key, own.VersionId, limit.Token);
            }
        }
        catch (Exception error) when (error is StoreException or OperationCanceledException)
        {
            // Report the original failure. Any object that remains is complete.
        }
    }

    private Task<DeleteObjectResponse> DeleteAsync(ObjectKey key, string? version, CancellationToken cancellationToken)
    {
        var request = new DeleteObjectRequest
        {
            BucketName = _options.Bucket,
            Key = key.ToString(),
            VersionId = version,
        };
        return _requests.SendAsync(
            "delete",
            key.ToString(),
            (client, token) => client.DeleteObjectAsync(request, token),
            cancellationToken
        );
    }

    private void RefuseChange(ObjectKey key)
    {
        if (_asOf is not null)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot change {key}: {Description} is read-only",
                "run the command without --store-as-of"
            );
        }
    }

    private PutMark NewMark()
    {
        Span<byte> bytes = stackalloc byte[16];
        _random.Fill(bytes);
        return new PutMark(Convert.ToHexStringLower(bytes));
    }
}
