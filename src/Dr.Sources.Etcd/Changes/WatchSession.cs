using Dr.Segments;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Snapshots;
using Google.Protobuf;

namespace Dr.Sources.Etcd.Changes;

/// <summary>Turns the responses of one watch into whole transactions.</summary>
internal sealed class WatchSession(EtcdMember member, WatchInbox inbox, SegmentWriter writer, TimeProvider clock)
{
    // Five minutes by default, the interval at which Kubernetes compacts. A hash makes the member read its whole database.
    private const int IntervalsPerHash = 30;
    private const int MaxKnownLeases = 10_000;

    // For a lease that expired before it was looked up. The deletion of its keys follows in the watch.
    private const long ExpiredLeaseSeconds = 60;

    public static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(30);
    public static readonly TimeSpan HashTimeout = TimeSpan.FromMinutes(5);

    private readonly HistoryCheck _history = new(member, writer, clock);
    private readonly HashSet<long> _leases = [];
    private WatchResponse _open = new();
    private Task<KeyspaceHash?>? _hashing;
    private long _hashed = writer.Position.Offset;

    /// <summary>A linearizable read: it fails without quorum, and its revision includes every acknowledged write.</summary>
    public static async Task<ResponseHeader> ReadHeaderAsync(EtcdMember member, CancellationToken cancellationToken) =>
        (
            await member.RangeAsync(
                new RangeRequest { Key = ByteString.CopyFrom(0), CountOnly = true },
                cancellationToken
            )
        ).Header;

    public async Task RunAsync(TimeSpan every, CancellationToken cancellationToken)
    {
        for (var round = 0L; ; round++)
        {
            var startedAt = clock.GetTimestamp();
            var now = clock.GetUtcNow();
            var header = await ReadHeaderAsync(member, cancellationToken);
            _history.CheckHeader(header);
            if (round == 0)
            {
                await _history.CheckDataAsync(cancellationToken);
            }

            while (writer.Position.Offset < header.Revision)
            {
                await TakeAsync(
                    await inbox.ReadAsync(StallTimeout, cancellationToken) ?? throw Stalled(),
                    cancellationToken
                );
            }

            await NoteHashAsync(round % IntervalsPerHash == 0, cancellationToken);
            await writer.CommitAsync(
                writer.Position with
                {
                    Mark = _history.MarkWithTerm(header.RaftTerm),
                },
                cancellationToken
            );
            await writer.ConfirmAsync(now, cancellationToken);
            while (
                every - clock.GetElapsedTime(startedAt) is { Ticks: > 0 } left
                && await inbox.ReadAsync(left, cancellationToken) is { } next
            )
            {
                await TakeAsync(next, cancellationToken);
            }
        }
    }

    private async Task TakeAsync(WatchInbox.Received received, CancellationToken cancellationToken)
    {
        var response = received.Response;
        if (response.CompactRevision > 0)
        {
            throw new GapException(
                $"etcd was compacted to revision {response.CompactRevision} before Dr had read revision {writer.Position.Offset + 1}"
            );
        }

        if (response.Canceled)
        {
            throw new EtcdException(
                EtcdErrorKind.Other,
                $"the etcd member {member.Endpoint} cancelled the watch: {response.CancelReason}",
                "check that the user may read the whole keyspace"
            );
        }

        foreach (var change in response.Events)
        {
            if (_open.Events.Count > 0 && _open.Events[0].Kv.ModRevision != change.Kv.ModRevision)
            {
                await CommitAsync(received.Time, cancellationToken);
            }

            _open.Events.Add(change);
        }

        // Only a fragment can end inside a revision.
        if (!response.Fragment && _open.Events.Count > 0)
        {
            await CommitAsync(received.Time, cancellationToken);
        }
    }

    private async Task CommitAsync(DateTimeOffset time, CancellationToken cancellationToken)
    {
        var after = writer.Position.Offset;
        var revision = _open.Events[0].Kv.ModRevision;
        if (revision != after + 1)
        {
            throw new GapException($"the watch of etcd went from revision {after} to {revision}");
        }

        foreach (var lease in _open.Events.Select(change => change.Kv.Lease).Where(IsNew))
        {
            var granted = (await member.ReadLeaseAsync(lease, cancellationToken)).GrantedTTL;
            var stored = new StoredLease { ID = lease, TTL = granted > 0 ? granted : ExpiredLeaseSeconds };
            writer.Add(new ChangeRecord(EtcdRecords.Lease, time, after, stored.ToByteArray()));
        }

        var transaction = _open.ToByteArray();
        writer.Add(new ChangeRecord(EtcdRecords.Transaction, time, after, transaction));
        _open = new WatchResponse();
        await writer.CommitAsync(
            writer.Position with
            {
                Offset = revision,
                Mark = _history.MarkAfter(transaction),
            },
            cancellationToken
        );
    }

    private bool IsNew(long lease)
    {
        if (_leases.Count == MaxKnownLeases)
        {
            _leases.Clear();
        }

        return lease != 0 && _leases.Add(lease);
    }

    private async Task NoteHashAsync(bool isDue, CancellationToken cancellationToken)
    {
        if (_hashing is { IsCompleted: true })
        {
            if (await _hashing is { } hash)
            {
                // Dated no later than the changes that are still to be read.
                writer.Add(EtcdRecords.Of(hash, writer.Until));
            }

            _hashing = null;
        }

        if (isDue && _hashing is null && writer.Position.Offset > _hashed)
        {
            _hashed = writer.Position.Offset;
            _hashing = HashAsync(_hashed, cancellationToken);
        }
    }

    private async Task<KeyspaceHash?> HashAsync(long revision, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await member.HashKvAsync(revision, HashTimeout, cancellationToken);
            return new KeyspaceHash(answer.Hash, revision, answer.CompactRevision);
        }
        catch (EtcdException)
        {
            // The revision may have been compacted meanwhile. The next hash will do.
            return null;
        }
    }

    private EtcdException Stalled() =>
        new(
            EtcdErrorKind.TimedOut,
            $"the watch of the etcd member {member.Endpoint} has stalled at revision {writer.Position.Offset}",
            "check the member's load and log"
        );
}
