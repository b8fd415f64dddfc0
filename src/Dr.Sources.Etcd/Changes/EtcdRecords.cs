using Dr.Segments;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Snapshots;

namespace Dr.Sources.Etcd.Changes;

/// <summary>The records in etcd's segments. The offset of a position is a revision.</summary>
internal static class EtcdRecords
{
    /// <summary>A <c>WatchResponse</c> with all events of one revision.</summary>
    public const char Transaction = 'T';

    /// <summary>A <c>Lease</c> as etcd stores it, before its first use.</summary>
    public const char Lease = 'l';

    /// <summary>What a member answered to <c>HashKV</c>.</summary>
    public const char Hash = 'h';

    public static ChangeRecord Of(KeyspaceHash hash, DateTimeOffset time)
    {
        var answer = new HashKVResponse
        {
            Header = new ResponseHeader { Revision = hash.Revision },
            Hash = hash.Hash,
            CompactRevision = hash.CompactRevision,
        };
        return new ChangeRecord(Hash, time, hash.Revision - 1, Google.Protobuf.MessageExtensions.ToByteArray(answer));
    }

    public static KeyspaceHash HashOf(ChangeRecord record)
    {
        var answer = HashKVResponse.Parser.ParseFrom(record.Body.Span);
        return new KeyspaceHash(answer.Hash, answer.Header.Revision, answer.CompactRevision);
    }
}
