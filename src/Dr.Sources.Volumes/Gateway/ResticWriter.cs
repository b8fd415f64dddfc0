using System.Collections.Concurrent;
using System.IO.Hashing;
using System.Net;
using System.Runtime.ExceptionServices;
using System.Security.Cryptography;
using Dr.Errors;
using Dr.Stores;

namespace Dr.Sources.Volumes.Gateway;

/// <summary>Adds files to a repository. A file is stored only if it matches its name, and is then read back. Safe for concurrent use.</summary>
internal sealed class ResticWriter(IObjectStore store, ResticFiles files)
{
    /// <summary>The upload of a file of this size takes noticeable time and memory.</summary>
    public const int LargeFile = 4 << 20;

    private const int CopySize = 1 << 16;
    private const int MaxUnverified = 3;

    // An S3 store holds 5 MiB of each upload in memory, and many namespaces may be copied at once.
    private static readonly SemaphoreSlim s_largeUploads = new(8);

    private readonly ConcurrentDictionary<Task, bool> _readBacks = new();

    private readonly ConcurrentDictionary<ResticFile, long> _written = new();
    private string? _configuration;

    /// <summary>The size of each file that was added.</summary>
    public IReadOnlyDictionary<ResticFile, long> Written => _written;

    /// <summary>Called before each large file is stored.</summary>
    public Func<Task> BeforeLargeAsync { get; init; } = () => Task.CompletedTask;

    /// <summary>
    /// Remembers the repository at the first call, and fails if the store has another one at a later call. After a disk was mounted,
    /// a key or an index of the repository on the bare mount point would make the real one unreadable.
    /// </summary>
    /// <exception cref="DrException">The store failed, or has another repository.</exception>
    public async Task RequireSameRepositoryAsync(CancellationToken cancellationToken)
    {
        if (!store.Capabilities.HasFlag(StoreCapabilities.Mountable) || _written.ContainsKey(ResticFile.Configuration))
        {
            return;
        }

        var current = "";
        if (await files.FindSizeAsync(ResticFile.Configuration, cancellationToken) is not null)
        {
            await using var stored = await files.OpenAsync(ResticFile.Configuration, 0, null, cancellationToken);
            current = Convert.ToHexString(await SHA256.HashDataAsync(stored, cancellationToken));
        }

        if (Interlocked.CompareExchange(ref _configuration, current, null) is { } first && first != current)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot write to {files.Description}: it was replaced while restic was running",
                "check that the disk of the store is mounted, then run the command again"
            );
        }
    }

    /// <exception cref="InvalidDataException">The content does not match the name. Nothing was stored.</exception>
    /// <exception cref="HttpListenerException">The content ended early. Nothing was stored.</exception>
    /// <exception cref="DrException">The store failed, or returned other bytes.</exception>
    public async Task PutAsync(ResticFile file, Stream content, long length, CancellationToken cancellationToken)
    {
        if (file.Type != ResticFile.Data || length < LargeFile)
        {
            // No index or snapshot may refer to a pack that has not been read back.
            await (file.Type == ResticFile.Data ? Task.CompletedTask : AwaitReadBacksAsync(0));
            await ReadBackAsync(file, await UploadAsync(file, content, cancellationToken), cancellationToken);
            return;
        }

        await BeforeLargeAsync();
        await s_largeUploads.WaitAsync(cancellationToken);
        try
        {
            var sent = await UploadAsync(file, content, cancellationToken);
            // The next upload runs meanwhile, so that both directions of the link are used.
            _readBacks[Task.Run(() => ReadBackAsync(file, sent, cancellationToken), cancellationToken)] = true;
        }
        finally
        {
            s_largeUploads.Release();
        }

        await AwaitReadBacksAsync(MaxUnverified);
    }

    /// <summary>Stores a file that Dr has made, under the digest of its content.</summary>
    /// <returns>Its id.</returns>
    public async Task<string> PutAsync(string type, byte[] content, CancellationToken cancellationToken)
    {
        var file = new ResticFile(
            type,
            type == ResticFile.Config ? "" : Convert.ToHexStringLower(SHA256.HashData(content))
        );
        await RequireSameRepositoryAsync(cancellationToken);
        await PutAsync(file, new MemoryStream(content), content.Length, cancellationToken);
        return file.Id;
    }

    // A failed one stays, and fails every later call. A cancelled one belongs to a restic that has ended without an index for it.
    private async Task AwaitReadBacksAsync(int mayRemain)
    {
        foreach (var readBack in _readBacks.Keys.OrderBy(task => task.IsCompleted).Skip(mayRemain))
        {
            await readBack.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (readBack.IsFaulted)
            {
                await readBack;
            }

            _readBacks.TryRemove(readBack, out _);
        }
    }

    private async Task<UInt128> UploadAsync(ResticFile file, Stream content, CancellationToken cancellationToken)
    {
        await using var upload = new Upload(file, content);
        try
        {
            await store.PutAsync(files.KeyOf(file), upload, cancellationToken);
        }
        catch (StoreException) when (upload.Failure is { } failure)
        {
            // A broken connection to one node must not count as a failure of the store.
            ExceptionDispatchInfo.Throw(failure);
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.AlreadyExists)
        {
            // restic repeats an upload whose response was lost.
            await upload.CopyToAsync(Stream.Null, CopySize, cancellationToken);
        }

        _written[file] = upload.Size;
        return upload.Fingerprint;
    }

    private async Task ReadBackAsync(ResticFile file, UInt128 sent, CancellationToken cancellationToken)
    {
        await using var stored = await store.OpenAsync(files.KeyOf(file), 0, null, cancellationToken);
        await using var readBack = new Upload(ResticFile.Configuration, stored);
        await readBack.CopyToAsync(Stream.Null, CopySize, cancellationToken);
        if (readBack.Fingerprint != sent)
        {
            throw new IntegrityException(
                $"cannot store {file} in {files.Description}: the store returns other bytes than were sent",
                "check the store's disks, then run the command again"
            )
            {
                IsStoreFault = true,
            };
        }
    }

    /// <summary>Fails at its end if the content does not match the name, so that the store discards the object.</summary>
    private sealed class Upload(ResticFile file, Stream content) : ForwardReadStream
    {
        private readonly IncrementalHash? _digest =
            file.Id.Length == 0 ? null : IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        private readonly XxHash128 _fingerprint = new();

        public long Size { get; private set; }

        public UInt128 Fingerprint => _fingerprint.GetCurrentHashAsUInt128();

        public Exception? Failure { get; private set; }

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer,
            CancellationToken cancellationToken = default
        )
        {
            try
            {
                var read = await content.ReadAsync(buffer, cancellationToken);
                _digest?.AppendData(buffer.Span[..read]);
                _fingerprint.Append(buffer.Span[..read]);
                Size += read;
                return
                    read > 0
                    || buffer.IsEmpty
                    || _digest is null
                    || Digest.FromHash(_digest.GetCurrentHash()) == file.Digest
                    ? read
                    : throw new InvalidDataException($"the content of {file} does not match its name");
            }
            catch (Exception exception) when (exception is IOException or HttpListenerException or InvalidDataException)
            {
                Failure = exception;
                throw;
            }
        }

        protected override void Dispose(bool disposing)
        {
            _digest?.Dispose();
            base.Dispose(disposing);
        }
    }
}
