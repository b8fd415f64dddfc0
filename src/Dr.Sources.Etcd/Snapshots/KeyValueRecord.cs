namespace Dr.Sources.Etcd.Snapshots;

/// <summary>The value of a record in etcd's <c>key</c> bucket: the protobuf message <c>mvccpb.KeyValue</c>.</summary>
public static class KeyValueRecord
{
    private const int KeyField = 1;
    private const int ValueField = 5;

    /// <summary>The key of the user; empty for the record that a bumped restore leaves.</summary>
    /// <exception cref="BoltFormatException">The message does not decode; a server would refuse to start on it.</exception>
    public static ReadOnlySpan<byte> Key(ReadOnlySpan<byte> message) => Read(message, KeyField);

    /// <summary>The key's value; empty for a tombstone.</summary>
    /// <inheritdoc cref="Key"/>
    public static ReadOnlySpan<byte> Value(ReadOnlySpan<byte> message) => Read(message, ValueField);

    private static ReadOnlySpan<byte> Read(ReadOnlySpan<byte> message, int field)
    {
        ReadOnlySpan<byte> bytes = default;
        var fields = new ProtobufScan(message);
        while (fields.MoveNext())
        {
            if (fields.Field == field)
            {
                bytes = fields.Bytes;
            }
        }

        return bytes;
    }
}
