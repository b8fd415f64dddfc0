using System.Buffers;
using System.Text;

namespace Dr.Infrastructure.Hosts;

/// <summary>A process's output, read to its end and kept up to a limit. Safe to read while it grows.</summary>
/// <param name="prompt">An ASCII character to watch for, also beyond the limit.</param>
internal sealed class BoundedText(int limit, char? prompt = null)
{
    private readonly Lock _lock = new();
    private readonly ArrayBufferWriter<byte> _kept = new();
    private readonly TaskCompletionSource _prompted = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the prompt has been read.</summary>
    public Task Prompted => _prompted.Task;

    public async Task ReadAsync(Stream stream)
    {
        var buffer = new byte[16 * 1024];
        for (int read; (read = await stream.ReadAsync(buffer)) > 0; )
        {
            lock (_lock)
            {
                _kept.Write(buffer.AsSpan(0, Math.Min(read, limit - _kept.WrittenCount)));
            }

            if (prompt is { } awaited && buffer.AsSpan(0, read).Contains((byte)awaited))
            {
                _prompted.TrySetResult();
            }
        }
    }

    public override string ToString()
    {
        lock (_lock)
        {
            return Encoding.UTF8.GetString(_kept.WrittenSpan);
        }
    }
}
