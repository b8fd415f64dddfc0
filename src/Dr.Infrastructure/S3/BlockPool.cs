using System.Collections.Concurrent;

namespace Dr.Infrastructure.S3;

/// <summary>Reusable memory blocks for parts, so that memory usage stays constant.</summary>
internal sealed class BlockPool
{
    public const int BlockSize = 1 << 20;
    private const int KeptBlocks = 48;

    // Weak, so that a store which stays open does not keep the blocks of its largest upload.
    private readonly ConcurrentBag<WeakReference<byte[]>> _free = [];

    public byte[] Rent()
    {
        while (_free.TryTake(out var reference))
        {
            if (reference.TryGetTarget(out var block))
            {
                return block;
            }
        }

        return GC.AllocateUninitializedArray<byte>(BlockSize);
    }

    public void Return(byte[] block)
    {
        if (_free.Count < KeptBlocks)
        {
            _free.Add(new(block));
        }
    }
}
