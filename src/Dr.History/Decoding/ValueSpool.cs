using Dr.Infrastructure.FileSystem;

namespace Dr.History.Decoding;

/// <summary>Keeps values of etcd out of memory until they are needed. Not safe for concurrent use.</summary>
internal sealed class ValueSpool(string scratch) : IDisposable
{
    private readonly ScratchStream _file = new(scratch);
    private long _end;

    public Place Add(ReadOnlySpan<byte> value)
    {
        if (_file.Position != _end)
        {
            _file.Position = _end;
        }

        _file.Write(value);
        _end += value.Length;
        return new(_end - value.Length, value.Length);
    }

    public byte[] Read(Place place)
    {
        var value = new byte[place.Length];
        _file.Position = place.Offset;
        _file.ReadExactly(value);
        return value;
    }

    public void Dispose() => _file.Dispose();

    public sealed record Place(long Offset, int Length);
}
