using System.Buffers;
using System.Text;

namespace Dr.Infrastructure.Hosts;

/// <summary>A process's output, read to its end and kept up to a limit. Safe to read while it grows.</summary>
internal sealed class BoundedText(int limit)
{
    private readonly Lock _lock = new();
    private readonly ArrayBufferWriter<byte> _kept = new();

    public async Task ReadAsync(Stream stream)
    {
        var buffer = new byte[16 * 1024];
        for (int read; (read = await stream.ReadAsync(buffer)) > 0; )
        {
            Append(buffer.AsSpan(0, read));
        }
    }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        lock (_lock)
        {
            _kept.Write(bytes[..Math.Min(bytes.Length, limit - _kept.WrittenCount)]);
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
