using System.Buffers.Binary;

namespace Dr.CsiDriver;

/// <summary>A gRPC frame with one Protocol Buffers message, of which only the strings are used.</summary>
internal static class GrpcMessage
{
    private const int HeaderLength = 5;
    private const int LengthDelimited = 2;

    /// <returns>The strings, by field number.</returns>
    public static Dictionary<int, string> Read(byte[] frame)
    {
        // Its strings have the same length prefix as those of Protocol Buffers.
        using var reader = new BinaryReader(new MemoryStream(frame[HeaderLength..]));
        var fields = new Dictionary<int, string>();
        while (reader.BaseStream.Position < reader.BaseStream.Length)
        {
            var tag = reader.Read7BitEncodedInt();
            fields[tag >> 3] = (tag & 7) == LengthDelimited ? reader.ReadString() : $"{reader.Read7BitEncodedInt64()}";
        }

        return fields;
    }

    public static byte[] Of(params (int Number, string Value)[] fields)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write(new byte[HeaderLength]);
        foreach (var (number, value) in fields)
        {
            writer.Write7BitEncodedInt((number << 3) | LengthDelimited);
            writer.Write(value);
        }

        var frame = stream.ToArray();
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), frame.Length - HeaderLength);
        return frame;
    }
}
