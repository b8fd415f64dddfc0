using Dr.Errors;
using Dr.Randomness;
using Dr.Stores;

namespace Dr.Application.Checks;

/// <summary>Writes an object, checks that it cannot be overwritten, reads it back and deletes it, unless the store locks it.</summary>
internal sealed class StoreProbe(IObjectStore store, StoreLayout layout, IRandomSource random)
{
    private const int Size = 4096;

    public async Task<string> RunAsync(CancellationToken cancellationToken)
    {
        var result = await ProbeAsync(store.PutAsync, cancellationToken);
        if (store is not ICheckedStore server)
        {
            return result;
        }

        await ProbeAsync(server.PutInPartsAsync, cancellationToken);
        return $"{result}, also as a multipart upload";
    }

    private async Task<string> ProbeAsync(
        Func<ObjectKey, Stream, CancellationToken, Task> put,
        CancellationToken cancellationToken
    )
    {
        var content = new byte[Size];
        random.Fill(content);
        var key = layout.Probe(Convert.ToHexStringLower(content.AsSpan(0, 8)));
        await put(key, new MemoryStream(content), cancellationToken);
        try
        {
            await RefuseOverwriteAsync(key, content, cancellationToken);
            await CompareAsync(key, content, cancellationToken);
        }
        catch
        {
            await RemoveAsync(key);
            throw;
        }

        return $"an object was written, not overwritten, read back and {await RemoveAsync(key)}";
    }

    private async Task<string> RemoveAsync(ObjectKey key)
    {
        try
        {
            await store.DeleteAsync(key, CancellationToken.None);
            return "deleted";
        }
        catch (StoreException exception)
            when (exception.Kind == StoreErrorKind.Denied && store.Capabilities.HasFlag(StoreCapabilities.ObjectLock))
        {
            return "not deleted, since it is locked";
        }
    }

    private async Task RefuseOverwriteAsync(ObjectKey key, byte[] content, CancellationToken cancellationToken)
    {
        try
        {
            await store.PutAsync(key, new MemoryStream(content), cancellationToken);
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.AlreadyExists)
        {
            return;
        }

        throw new DrException(
            ErrorCode.Failed,
            $"{store.Description} let an object be written twice",
            "set `conditionalPuts: none` under store.s3: some servers do not enforce conditional puts in a versioned bucket"
        );
    }

    private async Task CompareAsync(ObjectKey key, byte[] content, CancellationToken cancellationToken)
    {
        await using var stream = await store.OpenAsync(key, 0, null, cancellationToken);
        using var read = new MemoryStream();
        await stream.CopyToAsync(read, cancellationToken);
        if (!read.ToArray().AsSpan().SequenceEqual(content))
        {
            throw new IntegrityException(
                $"{key} in {store.Description} differs from what was just written",
                "do not rely on this store until its operator has found the cause"
            );
        }
    }
}
