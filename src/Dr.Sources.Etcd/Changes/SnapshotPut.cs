using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Snapshots;
using Google.Protobuf;

namespace Dr.Sources.Etcd.Changes;

/// <summary>Writes the snapshot that a member would have streamed after one more key was put.</summary>
public static class SnapshotPut
{
    /// <param name="output">Empty, seekable and readable.</param>
    /// <exception cref="BoltFormatException">The file is damaged.</exception>
    public static void Write(string path, Stream output, string key, byte[] value, CancellationToken cancellationToken)
    {
        using var file = KeyBucket.Open(path);
        var (writer, highest) = (new BoltWriter(output), file.Compaction().Newest);
        foreach (var bucket in file.Buckets)
        {
            file.ForEach(
                bucket,
                (name, record) =>
                {
                    highest = bucket == KeyBucket.Name ? Math.Max(highest, KeyRevision.Read(name).Main) : highest;
                    writer.Add(name, record);
                },
                cancellationToken
            );
            if (bucket == KeyBucket.Name)
            {
                var pair = new KeyValue
                {
                    Key = ByteString.CopyFromUtf8(key),
                    Value = ByteString.CopyFrom(value),
                    CreateRevision = highest + 1,
                    ModRevision = highest + 1,
                    Version = 1,
                };
                writer.Add(KeyRevision.Write(highest + 1), pair.ToByteArray());
            }

            writer.EndBucket(bucket);
        }

        writer.End();
    }
}
