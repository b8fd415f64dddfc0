using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text;

namespace Dr.CsiDriver;

/// <summary>
/// The socket through which a kubelet finds the driver. The kubelet sends the socket's path as the authority, which Kestrel rejects, so this
/// speaks just enough HTTP/2 to give every call the same answer.
/// </summary>
internal static class Registration
{
    private const int PrefaceLength = 24;
    private const byte Data = 0;
    private const byte Headers = 1;
    private const byte Settings = 4;
    private const byte EndStream = 1;
    private const byte Acknowledge = 1;
    private const byte EndHeaders = 4;

    public static async Task ServeAsync(string path, byte[] answer)
    {
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
        while (true)
        {
            await using var connection = new NetworkStream(await listener.AcceptAsync(), ownsSocket: true);
            try
            {
                Answer(connection, answer);
            }
            catch (IOException)
            {
                // The kubelet has closed the connection.
            }
        }
    }

    private static void Answer(Stream connection, byte[] answer)
    {
        connection.ReadExactly(new byte[PrefaceLength]);
        Send(Settings, 0, new byte[4], []);
        for (var header = new byte[9]; ; )
        {
            connection.ReadExactly(header);
            connection.ReadExactly(new byte[BinaryPrimitives.ReadInt32BigEndian(header) >> 8]);
            var (type, flags, stream) = (header[3], header[4], header[5..]);
            if (type == Settings && flags != Acknowledge)
            {
                Send(Settings, Acknowledge, stream, []);
            }
            else if (type is Data or Headers && (flags & EndStream) != 0)
            {
                Send(
                    Headers,
                    EndHeaders,
                    stream,
                    [.. Field(":status", "200"), .. Field("content-type", "application/grpc")]
                );
                Send(Data, 0, stream, answer);
                Send(Headers, EndHeaders | EndStream, stream, Field("grpc-status", "0"));
            }
        }

        void Send(byte type, byte flags, byte[] stream, byte[] payload) =>
            connection.Write([0, 0, (byte)payload.Length, type, flags, .. stream, .. payload]);
    }

    // A literal header field without indexing (RFC 7541, section 6.2.2).
    private static byte[] Field(string name, string value) =>
        [0, (byte)name.Length, .. Encoding.ASCII.GetBytes(name), (byte)value.Length, .. Encoding.ASCII.GetBytes(value)];
}
