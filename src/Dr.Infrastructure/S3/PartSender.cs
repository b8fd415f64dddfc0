using Amazon.S3;
using Amazon.S3.Model;
using Dr.Stores;

namespace Dr.Infrastructure.S3;

/// <summary>Sends the parts of one upload, several at once, holding no more of them in memory than the budget.</summary>
internal sealed class PartSender(
    S3Requests requests,
    S3StoreOptions options,
    BlockPool blocks,
    SendBudget budget,
    string key,
    string upload
)
{
    private const long MemoryBudget = 48L << 20;
    private readonly List<Task<SentPart>> _sent = [];
    private readonly List<(Task Task, long Size)> _underWay = [];

    public async Task<IReadOnlyList<SentPart>> SendAllAsync(
        PartBuffer first,
        Stream content,
        CancellationToken cancellationToken
    )
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            await SendEachAsync(first, content, stop);
            return await Task.WhenAll(_sent);
        }
        catch
        {
            var isPartLost = stop.IsCancellationRequested;
            await stop.CancelAsync();
            await SettleAsync();
            cancellationToken.ThrowIfCancellationRequested();
            if (isPartLost && _sent.Find(part => part.IsFaulted) is { } lost)
            {
                // Report the failed part, not the source's reaction to being stopped.
                await lost;
            }

            throw;
        }
    }

    private async Task SendEachAsync(PartBuffer first, Stream content, CancellationTokenSource stop)
    {
        await SendAsync(1, first, stop);
        for (var (number, more) = (2, true); more; number++)
        {
            var size = PartPlan.SizeOf(number, options);
            await EnsureCapacityAsync(size);
            var part = new PartBuffer(blocks);
            try
            {
                more = await part.FillAsync(content, size, stop.Token);
                RefuseTooMany(number);
                await (part.Length > 0 ? SendAsync(number, part, stop) : Task.CompletedTask);
            }
            catch
            {
                part.Dispose();
                throw;
            }
        }
    }

    /// <summary>Starts sending the part once the budget allows, and takes ownership of it.</summary>
    private async Task SendAsync(int number, PartBuffer part, CancellationTokenSource stop)
    {
        // The parts of a huge object are larger. Their put has its own limit, and must not block other puts.
        var taken = await budget.TakeAsync(Math.Min(part.Length, options.PartSize), stop.Token);
        var sending = Task.Run(() => SendAsync(number, part, taken, stop), CancellationToken.None);
        _sent.Add(sending);
        _underWay.Add((sending, part.Length));
    }

    private async Task EnsureCapacityAsync(long size)
    {
        while (
            _underWay.Count >= options.Concurrency
            || (_underWay.Count > 0 && _underWay.Sum(part => part.Size) + size > MemoryBudget)
        )
        {
            await await Task.WhenAny(_underWay.Select(part => part.Task));
            _underWay.RemoveAll(part => part.Task.IsCompletedSuccessfully);
        }
    }

    /// <summary>Waits until no part is under way.</summary>
    private Task SettleAsync() =>
        Task.WhenAll(_sent)
            .ContinueWith(_ => { }, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);

    private async Task<SentPart> SendAsync(int number, PartBuffer part, int taken, CancellationTokenSource stop)
    {
        using (part)
        {
            try
            {
                var md5 = part.Md5();
                var subject = $"part {number} of {key}";
                return await requests.SendAsync(
                    "put",
                    subject,
                    (client, token) => SendOnceAsync(client, number, part, md5, token),
                    stop.Token
                );
            }
            catch
            {
                // Stop reading the source once the upload has failed.
                await stop.CancelAsync();
                throw;
            }
            finally
            {
                budget.GiveBack(taken);
            }
        }
    }

    private async Task<SentPart> SendOnceAsync(
        IAmazonS3 client,
        int number,
        PartBuffer part,
        byte[] md5,
        CancellationToken cancellationToken
    )
    {
        var request = new UploadPartRequest
        {
            BucketName = requests.Bucket,
            Key = key,
            UploadId = upload,
            PartNumber = number,
            PartSize = part.Length,
            InputStream = part.OpenRead(),
            MD5Digest = Convert.ToBase64String(md5),
            DisablePayloadSigning = requests.DisablePayloadSigning,
            UseChunkEncoding = false,
        };
        var answer = await UploadAsync(client, request, cancellationToken);
        return !SentPart.Contradicts(answer.ETag, answer.ServerSideEncryptionMethod, md5)
            ? new SentPart(number, part.Length, answer.ETag)
            : throw new StoreException(
                StoreErrorKind.Unavailable,
                $"cannot put part {number} of {key}: {Convert.ToHexStringLower(md5)} was sent, {answer.ETag} arrived",
                "check for a proxy that modifies requests"
            );
    }

    private static async Task<UploadPartResponse> UploadAsync(
        IAmazonS3 client,
        UploadPartRequest request,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await client.UploadPartAsync(request, cancellationToken);
        }
        catch (AmazonS3Exception error) when (error.ErrorCode is "NoSuchKey" or "NotFound")
        {
            // RADOS Gateway returns this transient error while it cleans up an interrupted attempt of the part.
            // If the response is truncated too, only the status is left.
            throw new StoreException(
                StoreErrorKind.Unavailable,
                $"cannot put part {request.PartNumber} of {request.Key}: the store is still busy with an earlier attempt",
                "try again later",
                error
            );
        }
    }

    private void RefuseTooMany(int number)
    {
        if (number > PartPlan.MaxParts)
        {
            throw new StoreException(
                StoreErrorKind.Full,
                $"cannot put {key}: it has more than {PartPlan.MaxParts} parts",
                "set a larger partSize, or back up less at once"
            );
        }
    }
}
