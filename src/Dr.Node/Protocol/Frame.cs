using System.Buffers.Binary;
using System.Text.Json;

namespace Dr.Node.Protocol;

public enum FrameKind : byte
{
    /// <summary>Dr is still there.</summary>
    Heartbeat,

    /// <summary>A <see cref="NodeMessage"/> as JSON.</summary>
    Message,

    /// <summary>Part of a byte stream: the input or the output of a program, or the content of a file.</summary>
    Bytes,

    /// <summary>Part of a program's standard error.</summary>
    ErrorBytes,
}

/// <summary>The unit of the protocol: one byte for the kind, four for the length, and the content.</summary>
public sealed record Frame(FrameKind Kind, ReadOnlyMemory<byte> Content)
{
    private const int HeaderSize = 5;
    private const int MaxContentSize = 64 << 20;

    /// <summary>Precedes the first frame from the node, because a login may print lines of its own.</summary>
    public static ReadOnlySpan<byte> Greeting => "\0dr-node\n"u8;

    public static Frame Heartbeat { get; } = new(FrameKind.Heartbeat, default);

    public static Frame Of(NodeMessage message) =>
        new(FrameKind.Message, JsonSerializer.SerializeToUtf8Bytes(message, MessageJson.Default.NodeMessage));

    /// <exception cref="EndOfStreamException">The other side has ended.</exception>
    /// <exception cref="InvalidDataException">The stream does not hold a frame.</exception>
    public static Frame Read(Stream stream)
    {
        var header = new byte[HeaderSize];
        stream.ReadExactly(header);
        var content = new byte[LengthIn(header)];
        stream.ReadExactly(content);
        return new Frame((FrameKind)header[0], content);
    }

    /// <inheritdoc cref="Read"/>
    public static async Task<Frame> ReadAsync(Stream stream, CancellationToken cancellationToken)
    {
        var header = new byte[HeaderSize];
        await stream.ReadExactlyAsync(header, cancellationToken);
        var content = new byte[LengthIn(header)];
        if (content.Length > 0)
        {
            await stream.ReadExactlyAsync(content, cancellationToken);
        }

        return new Frame((FrameKind)header[0], content);
    }

    /// <exception cref="JsonException">The content is not a message.</exception>
    public NodeMessage ToMessage() =>
        JsonSerializer.Deserialize(Content.Span, MessageJson.Default.NodeMessage)
        ?? throw new JsonException("the message is null");

    public byte[] ToBytes()
    {
        var bytes = new byte[HeaderSize + Content.Length];
        bytes[0] = (byte)Kind;
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(1), Content.Length);
        Content.CopyTo(bytes.AsMemory(HeaderSize));
        return bytes;
    }

    private static int LengthIn(byte[] header)
    {
        var length = BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(1));
        if (header[0] > (byte)FrameKind.ErrorBytes || length is < 0 or > MaxContentSize)
        {
            throw new InvalidDataException("the stream holds something that is not a frame");
        }

        return length;
    }
}
