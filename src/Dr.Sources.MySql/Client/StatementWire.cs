using System.Buffers;
using System.Buffers.Binary;
using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Text;
using MySqlConnector;

namespace Dr.Sources.MySql.Client;

/// <summary>Sends a command as raw bytes and reads the server's short response. Used to load gigabytes of rows.</summary>
/// <remarks>
/// MySqlConnector accepts only strings, scans them for parameters and encodes them as UTF-8 again: three CPU seconds per gigabyte, and
/// megabytes of garbage per statement (docs/decisions/0007). The library handles the connection, login and TLS, and leaves the stream
/// idle between its commands. This needs private members of the library:
/// if <see cref="IsAvailable"/> is false, callers must use its public API instead.
/// </remarks>
internal static class StatementWire
{
    private const string SessionType = "MySqlConnector.Core.ServerSession, MySqlConnector";
    private const int HeaderSize = 4;
    private const int LargestPacket = 0xFFFFFF;
    private const int MaxAnswerLength = 64 * 1024;

    // Enough for a typical batch of a prepared INSERT. With its header, it fits in a pooled buffer of 128 KiB.
    private const int FirstWrite = 120 * 1024;
    private const byte Query = 3;
    private const byte Ok = 0;
    private const byte Refused = 0xFF;

    /// <summary>Whether the loaded MySqlConnector has every private member that this class and <see cref="RowWire"/> use.</summary>
    /// <param name="connection">An open connection.</param>
    public static bool IsAvailable(MySqlConnection connection)
    {
        try
        {
            var session = SessionOf(connection);
            _ = Failure(MySqlErrorCode.None, "", "");
            _ = TakesAttributes(session);
            _ = HasOneEnd(session);
            _ = EncryptedStream(session);
            _ = PlainStream(session);
            return true;
        }
        catch (Exception exception) when (exception is MissingMemberException or TypeLoadException)
        {
            return false;
        }
    }

    /// <returns>Rows changed.</returns>
    /// <exception cref="MySqlException">The server returned an error; the connection is still usable.</exception>
    /// <exception cref="IOException">The connection broke or the response was unexpected; the connection is closed.</exception>
    /// <exception cref="OperationCanceledException">The connection is closed, and the server rolls back.</exception>
    public static Task<long> ExecuteAsync(
        MySqlConnection connection,
        ReadOnlyMemory<byte> sql,
        CancellationToken cancellationToken
    ) => ChangeAsync(connection, Command(SessionOf(connection)), sql, cancellationToken);

    /// <summary>Sends any command that changes rows.</summary>
    /// <param name="connection">Must be idle.</param>
    /// <param name="command">The command code and any other bytes before the body.</param>
    /// <param name="cancellationToken">Closes the connection.</param>
    /// <inheritdoc cref="ExecuteAsync"/>
    public static Task<long> ChangeAsync(
        MySqlConnection connection,
        byte[] command,
        ReadOnlyMemory<byte> body,
        CancellationToken cancellationToken
    ) =>
        UseAsync(
            connection,
            async (_, stream) =>
            {
                await SendAsync(stream, command, body, cancellationToken);
                var answer = await ReceiveAsync(stream, cancellationToken);
                return answer[0] switch
                {
                    Ok => (long)Number(answer.AsSpan(1)),
                    Refused => throw Refusal(answer),
                    var other => throw new IOException($"unexpected response to a write: {other:x2}"),
                };
            }
        );

    /// <summary>Prepares a statement that returns no rows.</summary>
    /// <param name="connection">Must be idle.</param>
    /// <param name="begin">The command code and the start of the statement.</param>
    /// <param name="cancellationToken">Closes the connection.</param>
    /// <returns>The four-byte statement ID.</returns>
    /// <inheritdoc cref="ExecuteAsync"/>
    public static Task<byte[]> PrepareAsync(
        MySqlConnection connection,
        byte[] begin,
        ReadOnlyMemory<byte> rest,
        CancellationToken cancellationToken
    ) =>
        UseAsync(
            connection,
            async (session, stream) =>
            {
                await SendAsync(stream, begin, rest, cancellationToken);
                // Buffering is safe: one packet per parameter follows, then nothing until the next command.
                var answers = new BufferedStream(stream, MaxAnswerLength);
                var answer = await ReceiveAsync(answers, cancellationToken);
                if (answer[0] == Refused)
                {
                    throw Refusal(answer);
                }

                var described = BinaryPrimitives.ReadUInt16LittleEndian(answer.AsSpan(7));
                for (var left = described + (HasOneEnd(session) ? 0 : 1); left > 0; left--)
                {
                    await ReceiveAsync(answers, cancellationToken);
                }

                return answer[1..5];
            }
        );

    /// <summary>Sends a command that the server does not answer.</summary>
    /// <inheritdoc cref="ExecuteAsync"/>
    public static Task SendAsync(MySqlConnection connection, byte[] command, CancellationToken cancellationToken) =>
        UseAsync(
            connection,
            async (_, stream) =>
            {
                await SendAsync(stream, command, default, cancellationToken);
                return true;
            }
        );

    public static Stream StreamOf(object session) => (Stream?)EncryptedStream(session) ?? PlainStream(session);

    /// <summary>A statement as one packet.</summary>
    /// <exception cref="ArgumentException">It is larger than one packet.</exception>
    public static byte[] Packet(object session, ReadOnlySpan<byte> sql)
    {
        var command = Command(session);
        var size = command.Length + sql.Length;
        return size < LargestPacket
            ? [.. Header(size, 0), .. command, .. sql]
            : throw new ArgumentException($"a query of {size} bytes does not fit in one packet", nameof(sql));
    }

    // A server that supports query attributes must be sent an empty list.
    private static byte[] Command(object session) => TakesAttributes(session) ? [Query, 0, 1] : [Query];

    // After any failure other than a server error, the stream may be in the middle of a packet.
    private static async Task<T> UseAsync<T>(MySqlConnection connection, Func<object, Stream, Task<T>> use)
    {
        var session = SessionOf(connection);
        var stream = StreamOf(session);
        try
        {
            return await use(session, stream);
        }
        catch (Exception exception) when (exception is not MySqlException)
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    private static async Task SendAsync(
        Stream stream,
        byte[] command,
        ReadOnlyMemory<byte> sql,
        CancellationToken cancellationToken
    )
    {
        var size = Math.Min(command.Length + sql.Length, LargestPacket);
        var piece = size - command.Length;
        byte sequence = 0;
        await WriteAsync(stream, [.. Header(size, sequence), .. command], sql[..piece], cancellationToken);
        // A maximum-size packet is always followed by another one, which may be empty.
        while (size == LargestPacket)
        {
            sql = sql[piece..];
            piece = size = Math.Min(sql.Length, LargestPacket);
            await WriteAsync(stream, Header(size, ++sequence), sql[..piece], cancellationToken);
        }
    }

    // A header that is written alone wakes the server, which then has to wait for the body.
    private static async Task WriteAsync(
        Stream stream,
        byte[] header,
        ReadOnlyMemory<byte> body,
        CancellationToken cancellationToken
    )
    {
        var first = body[..Math.Min(body.Length, FirstWrite)];
        using (var joined = MemoryPool<byte>.Shared.Rent(header.Length + first.Length))
        {
            header.CopyTo(joined.Memory);
            first.CopyTo(joined.Memory[header.Length..]);
            await stream.WriteAsync(joined.Memory[..(header.Length + first.Length)], cancellationToken);
        }

        if (body.Length > first.Length)
        {
            await stream.WriteAsync(body[first.Length..], cancellationToken);
        }
    }

    private static byte[] Header(int size, byte sequence) =>
        [(byte)size, (byte)(size >> 8), (byte)(size >> 16), sequence];

    private static async Task<byte[]> ReceiveAsync(Stream stream, CancellationToken cancellationToken)
    {
        var header = new byte[HeaderSize];
        await stream.ReadExactlyAsync(header, cancellationToken);
        var size = header[0] | (header[1] << 8) | (header[2] << 16);
        if (size is 0 or > MaxAnswerLength)
        {
            throw new IOException($"unexpected response of {size} bytes");
        }

        var answer = new byte[size];
        await stream.ReadExactlyAsync(answer, cancellationToken);
        return answer;
    }

    private static ulong Number(ReadOnlySpan<byte> bytes) =>
        bytes[0] switch
        {
            0xFC => BinaryPrimitives.ReadUInt16LittleEndian(bytes[1..]),
            0xFD => (ulong)(bytes[1] | (bytes[2] << 8) | (bytes[3] << 16)),
            0xFE => BinaryPrimitives.ReadUInt64LittleEndian(bytes[1..]),
            var small => small,
        };

    /// <summary>Parses an error packet.</summary>
    public static MySqlException Refusal(ReadOnlySpan<byte> answer)
    {
        var code = (MySqlErrorCode)BinaryPrimitives.ReadUInt16LittleEndian(answer[1..]);
        var rest = answer[3..];
        return rest is [(byte)'#', _, _, _, _, _, ..]
            ? Failure(code, Encoding.ASCII.GetString(rest[1..6]), Encoding.UTF8.GetString(rest[6..]))
            : Failure(code, "HY000", Encoding.UTF8.GetString(rest));
    }

    [UnsafeAccessor(UnsafeAccessorKind.Constructor)]
    public static extern MySqlException Failure(MySqlErrorCode code, string state, string message);

    /// <summary>The library's internal session for a connection.</summary>
    /// <exception cref="InvalidOperationException">The connection is closed.</exception>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Session")]
    [return: UnsafeAccessorType(SessionType)]
    public static extern object SessionOf(MySqlConnection connection);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_SupportsQueryAttributes")]
    private static extern bool TakesAttributes([UnsafeAccessorType(SessionType)] object session);

    /// <summary>Whether rows directly follow the column definitions, with no EOF packet in between.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_SupportsDeprecateEof")]
    public static extern bool HasOneEnd([UnsafeAccessorType(SessionType)] object session);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "m_stream")]
    private static extern ref Stream PlainStream([UnsafeAccessorType(SessionType)] object session);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "m_sslStream")]
    private static extern ref SslStream? EncryptedStream([UnsafeAccessorType(SessionType)] object session);
}
