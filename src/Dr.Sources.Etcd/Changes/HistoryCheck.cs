using System.Globalization;
using Dr.Segments;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Snapshots;
using Google.Protobuf;

namespace Dr.Sources.Etcd.Changes;

/// <summary>
/// Checks that a cluster still has the history that Dr followed. A restored cluster can have the same ID, and reach the same revision
/// and raft term again. So a mark has the term, followed by the last transaction's fingerprint or by the point's keyspace hash.
/// </summary>
internal sealed class HistoryCheck(EtcdMember member, SegmentWriter writer, TimeProvider clock)
{
    private const string Hash = "hash";
    private const string Change = "change";

    private long Revision => writer.Position.Offset;

    private string[] Mark => (writer.Position.Mark ?? "0").Split(' ');

    public static string MarkOfPoint(string term, KeyspaceHash? hash) =>
        hash is null
            ? term
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{term} {Hash} {hash.Hash} {hash.Revision} {hash.CompactRevision}"
            );

    public string MarkWithTerm(ulong term) => string.Join(' ', Mark.Skip(1).Prepend($"{term}"));

    /// <param name="transaction">The body of its record.</param>
    public string MarkAfter(byte[] transaction) => $"{Mark[0]} {Change} {writer.Fingerprints.Of(transaction)}";

    /// <exception cref="GapException">It is another cluster, or its revision or raft term has decreased.</exception>
    public void CheckHeader(ResponseHeader header)
    {
        var cluster = writer.Position.Log;
        if (
            $"{header.ClusterId:x16}" != cluster
            || header.Revision < Revision
            || (long)header.RaftTerm < Number(Mark[0])
        )
        {
            throw new GapException(
                $"etcd was restored or replaced: cluster {cluster} was at revision {Revision}, and cluster {header.ClusterId:x16} is at revision {header.Revision}"
            );
        }
    }

    /// <summary>Needed once for each watch, because a restore ends the watch.</summary>
    /// <exception cref="GapException">The cluster has other data at the followed revision, or no longer has that revision.</exception>
    public async Task CheckDataAsync(CancellationToken cancellationToken)
    {
        if (await IsCompactedAsync(Revision, cancellationToken))
        {
            throw new GapException($"etcd was compacted before Dr had read revision {Revision + 1}");
        }

        var differs = Mark switch
        {
            [_, Change, var fingerprint] => await TransactionDiffersAsync(fingerprint, cancellationToken),
            [_, Hash, var hash, var revision, var compacted] => await HashDiffersAsync(
                new KeyspaceHash((uint)Number(hash), Number(revision), Number(compacted)),
                cancellationToken
            ),
            _ => false,
        };
        if (differs)
        {
            throw new GapException(
                $"etcd was restored or replaced: its data at revision {Revision} differs from what Dr stored"
            );
        }
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private async Task<bool> TransactionDiffersAsync(string fingerprint, CancellationToken cancellationToken)
    {
        // A compaction at exactly this revision, which is usual for an idle cluster, may remove some of its events.
        if (!writer.Fingerprints.CanCompare(fingerprint) || await IsCompactedAsync(Revision - 1, cancellationToken))
        {
            return false;
        }

        await using var inbox = new WatchInbox(member, Revision, clock);
        var transaction = new WatchResponse();
        WatchResponse response;
        do
        {
            var received = await inbox.ReadAsync(WatchSession.StallTimeout, cancellationToken);
            response = received is { Response.Canceled: false }
                ? received.Response
                : throw new EtcdException(
                    EtcdErrorKind.Other,
                    $"cannot read revision {Revision} from the etcd member {member.Endpoint}: the watch stalled or was cancelled",
                    "check the member's log, and that the user may read the whole keyspace"
                );
            transaction.Events.Add(response.Events.Where(change => change.Kv.ModRevision == Revision));
        } while (response.Events.Count == 0 || (response.Fragment && response.Events[^1].Kv.ModRevision == Revision));

        return writer.Fingerprints.Of(transaction.ToByteArray()) != fingerprint;
    }

    // Hashes are comparable only if no compaction ran between them, and only above the compacted revision.
    private async Task<bool> HashDiffersAsync(KeyspaceHash known, CancellationToken cancellationToken)
    {
        try
        {
            var live = await member.HashKvAsync(known.Revision, WatchSession.HashTimeout, cancellationToken);
            return known.Revision > known.CompactRevision
                && live.CompactRevision <= known.CompactRevision
                && live.Hash != known.Hash;
        }
        catch (EtcdException exception) when (exception.Kind == EtcdErrorKind.Compacted)
        {
            return false;
        }
    }

    private async Task<bool> IsCompactedAsync(long revision, CancellationToken cancellationToken)
    {
        try
        {
            var request = new RangeRequest
            {
                Key = ByteString.CopyFrom(0),
                CountOnly = true,
                Revision = revision,
            };
            await member.RangeAsync(request, cancellationToken);
            return false;
        }
        catch (EtcdException exception) when (exception.Kind == EtcdErrorKind.Compacted)
        {
            return true;
        }
    }
}
