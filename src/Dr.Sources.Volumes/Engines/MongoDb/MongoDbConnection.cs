using System.Buffers.Binary;
using MongoDB.Bson;

namespace Dr.Sources.Volumes.Engines.MongoDb;

/// <summary>Sends commands as <c>OP_MSG</c> of the wire protocol, which MongoDB has since 3.6.</summary>
internal sealed class MongoDbConnection(Stream stream)
{
    private const int OpMsg = 2013;
    private const int OpCodeOffset = 12;

    // The length, two ids, the operation, its flags, and the kind of the only section.
    private const int HeaderBytes = 21;

    // A document has at most 16 MiB.
    private const int MaxMessageBytes = 17 << 20;

    /// <returns>The reply, also for a command that has failed.</returns>
    /// <exception cref="IOException">The connection is lost.</exception>
    public async Task<BsonDocument> RunAsync(string database, BsonDocument command, CancellationToken cancellationToken)
    {
        var header = new byte[HeaderBytes];
        byte[] message = [.. header, .. command.Add("$db", database).ToBson()];
        BinaryPrimitives.WriteInt32LittleEndian(message, message.Length);
        BinaryPrimitives.WriteInt32LittleEndian(message.AsSpan(OpCodeOffset), OpMsg);
        await stream.WriteAsync(message, cancellationToken);

        await stream.ReadExactlyAsync(header, cancellationToken);
        var length = BinaryPrimitives.ReadInt32LittleEndian(header);
        if (length is < HeaderBytes or > MaxMessageBytes)
        {
            throw new IOException("a reply of the server has an invalid length");
        }

        var reply = new byte[length - HeaderBytes];
        await stream.ReadExactlyAsync(reply, cancellationToken);

        // The server is not trusted. This type parses one level at a time, so deep nesting cannot overflow the stack.
        return new RawBsonDocument(reply);
    }
}
