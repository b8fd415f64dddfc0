using System.Security.Cryptography;
using Dr.Errors;
using Dr.Pipelines;
using Dr.Runs;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Copies;

/// <summary>Copies objects of one cluster from one store to another, and verifies both ends against a known digest.</summary>
public sealed record ObjectCopier(
    IObjectReader Source,
    StoreLayout From,
    IObjectStore Target,
    StoreLayout To,
    IReadOnlyList<TrustedKey> Trusted,
    IProgress<RunEvent> Progress
)
{
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Writes the object unless the target has it, and reads it back in either case.</summary>
    /// <param name="key">In the source.</param>
    /// <returns>The number of bytes written.</returns>
    /// <exception cref="IntegrityException">
    /// The original has another digest and was not copied, or the target's object has (<see cref="IntegrityException.IsStoreFault"/>).
    /// </exception>
    internal async Task<long> CopyAsync(ObjectKey key, Digest digest, CancellationToken cancellationToken)
    {
        if (await Target.FindAsync(From.In(To, key), cancellationToken) is not null)
        {
            await ReadBackAsync(From.In(To, key), digest, isOwn: false, cancellationToken);
            return 0;
        }

        var step = $"copy/{key}";
        await using var original = await Source.OpenAsync(key, 0, null, cancellationToken);
        await using var verified = new VerifiedStream(original, digest, $"{key} in {Source.Description}");
        await using var sent = new ProgressStream(verified, step, null, Progress);
        await PutAsync(key, sent, digest, cancellationToken);
        return verified.Size;
    }

    /// <summary>Reads a document and its signature from the source, and verifies them.</summary>
    /// <exception cref="IntegrityException">No trusted key signed it.</exception>
    internal Task<SignedDocument> ReadSignedAsync(ObjectKey key, CancellationToken cancellationToken) =>
        SignedDocuments.ReadWithSignatureAsync(Source, key, Trusted, cancellationToken);

    /// <summary>Writes the signature first, because the document is the commit.</summary>
    internal async Task PutSignedAsync(ObjectKey key, SignedDocument document, CancellationToken cancellationToken)
    {
        foreach (
            var (part, bytes) in new[] { (StoreLayout.SignatureOf(key), document.Signature), (key, document.Content) }
        )
        {
            await PutAsync(part, new MemoryStream(bytes), Digest.Of(bytes), cancellationToken);
        }
    }

    internal static async Task<Digest> DigestOfAsync(
        IObjectReader store,
        ObjectKey key,
        CancellationToken cancellationToken
    )
    {
        await using var stored = await store.OpenAsync(key, 0, null, cancellationToken);
        await using var buffered = new BufferedStream(stored, 1 << 16);
        return Digest.FromHash(await SHA256.HashDataAsync(buffered, cancellationToken));
    }

    private async Task PutAsync(ObjectKey key, Stream content, Digest digest, CancellationToken cancellationToken)
    {
        var isOwn = true;
        try
        {
            await Target.PutAsync(From.In(To, key), content, cancellationToken);
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.AlreadyExists)
        {
            // An interrupted run or another instance wrote it.
            isOwn = false;
        }

        await ReadBackAsync(From.In(To, key), digest, isOwn, cancellationToken);
    }

    private async Task ReadBackAsync(ObjectKey copy, Digest digest, bool isOwn, CancellationToken cancellationToken)
    {
        if (await DigestOfAsync(Target, copy, cancellationToken) == digest)
        {
            // The run that wrote it may have ended before it was locked, or days ago.
            if (!isOwn && Target is ILockingStore { LockPeriod: { } period } locking)
            {
                await locking.ExtendLockAsync(copy, Clock.GetUtcNow() + period, cancellationToken);
            }

            return;
        }

        if (isOwn)
        {
            // Otherwise the next run would find it in a listing and take it for copied.
            await Target.DeleteAsync(copy, cancellationToken);
        }

        throw Differs(copy);
    }

    internal IntegrityException Differs(ObjectKey copy) =>
        new(
            $"{copy} in {Target.Description} differs from the original in {Source.Description}",
            "find out what changed it; docs/guides/copies.md explains how to replace it"
        )
        {
            IsStoreFault = true,
        };
}
