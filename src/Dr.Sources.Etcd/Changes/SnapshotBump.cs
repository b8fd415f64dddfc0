using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Snapshots;
using Google.Protobuf;

namespace Dr.Sources.Etcd.Changes;

/// <summary>Raises the revision of a snapshot and marks it compacted, as <c>etcdutl snapshot restore</c> can, by adding one key.</summary>
public static class SnapshotBump
{
    /// <param name="output">Empty, seekable and readable.</param>
    /// <param name="revision">Above every revision of the file.</param>
    /// <exception cref="BoltFormatException">The file is damaged.</exception>
    public static void Write(
        string path,
        Stream output,
        long revision,
        string key,
        byte[] value,
        CancellationToken cancellationToken
    )
    {
        using var file = KeyBucket.Open(path);
        var writer = new BoltWriter(output);
        foreach (var bucket in file.Buckets)
        {
            if (bucket == KeyBucket.Name)
            {
                var pair = new KeyValue
                {
                    Key = ByteString.CopyFromUtf8(key),
                    Value = ByteString.CopyFrom(value),
                    CreateRevision = revision,
                    ModRevision = revision,
                    Version = 1,
                };
                file.ForEach(bucket, writer.Add, cancellationToken);
                writer.Add(KeyRevision.Write(revision), pair.ToByteArray());
            }
            else
            {
                var added = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
                if (bucket == KeyBucket.Meta)
                {
                    added[Convert.ToHexString("scheduledCompactRev"u8)] = KeyRevision.Write(revision);
                }

                SnapshotReplay.WriteMerged(file, bucket, added, writer);
            }

            writer.EndBucket(bucket);
        }

        writer.End();
    }
}
