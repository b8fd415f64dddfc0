using Dr.Errors;
using Dr.Infrastructure.FileSystem;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Segments;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Snapshots;
using Google.Protobuf;

namespace Dr.Sources.Etcd.Changes;

/// <summary>
/// Writes the snapshot that a member would have streamed at a later revision. The events become the records that etcd itself stores for
/// them, so every key keeps its revisions and version. The last recorded compaction is applied too, which bounds the file's size.
/// </summary>
internal sealed class SnapshotReplay : IDisposable
{
    private const string Leases = "lease";

    private readonly AnonymousFile _base;
    private readonly AnonymousFile _changes;
    private readonly SortedDictionary<string, byte[]> _leases = new(StringComparer.Ordinal);
    private readonly long _end;
    private KeyspaceHash? _hash;

    private SnapshotReplay(string scratch, long end)
    {
        _base = AnonymousFile.Create(scratch, $"base-{Environment.ProcessId}");
        _changes = AnonymousFile.Create(scratch, $"changes-{Environment.ProcessId}");
        _end = end;
    }

    /// <summary>Writes a point's snapshot, with its replay if it has one.</summary>
    /// <param name="output">Empty, seekable and readable.</param>
    /// <returns>The last hash that was recorded on the way; null if there is none.</returns>
    /// <exception cref="IntegrityException">The snapshot or a segment is damaged.</exception>
    public static async Task<KeyspaceHash?> WriteAsync(
        RestoreSource.FromPoint source,
        Stream output,
        string scratch,
        CancellationToken cancellationToken
    )
    {
        if (!source.Replays.TryGetValue(RestoreParts.Etcd, out var changes))
        {
            await source.CopyAsync(SnapshotArtifact.TheName, output, cancellationToken);
            return null;
        }

        using var replay = new SnapshotReplay(scratch, changes.End);
        await Task.WhenAll(
            source.CopyAsync(SnapshotArtifact.TheName, replay._base.Content, cancellationToken),
            replay.CollectAsync(changes, cancellationToken)
        );
        await Task.Run(() => replay.Write(output, cancellationToken), cancellationToken);
        return replay._hash;
    }

    public void Dispose()
    {
        _base.Dispose();
        _changes.Dispose();
    }

    private async Task CollectAsync(ChangeReplay changes, CancellationToken cancellationToken)
    {
        var revision = changes.Start;
        await foreach (var record in changes.ReadAsync(cancellationToken))
        {
            switch (record.Kind)
            {
                case EtcdRecords.Transaction when record.After == revision:
                    record.WriteTo(_changes.Content);
                    revision++;
                    break;
                case EtcdRecords.Lease:
                    _leases[$"{StoredLease.Parser.ParseFrom(record.Body.Span).ID:X16}"] = record.Body.ToArray();
                    break;
                case EtcdRecords.Hash:
                    _hash = EtcdRecords.HashOf(record);
                    break;
            }
        }

        if (revision != changes.End)
        {
            throw new IntegrityException(
                $"the segments of etcd lack revision {revision + 1}",
                "restore an earlier moment, and report this"
            );
        }
    }

    private void Write(Stream output, CancellationToken cancellationToken)
    {
        using var file = KeyBucket.Open(_base.Path);
        var before = file.Compaction().Newest;
        if (before > _end)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot restore revision {_end}: the point's snapshot is compacted to revision {before}",
                "name an older point as the base"
            );
        }

        var compacted = _hash?.CompactRevision > before ? _hash.CompactRevision : (long?)null;
        var writer = new BoltWriter(output);
        foreach (var bucket in file.Buckets)
        {
            if (bucket == KeyBucket.Name)
            {
                WriteKeys(visitor => VisitKeys(file, before, visitor, cancellationToken), compacted, writer);
            }
            else
            {
                WriteMerged(file, bucket, Additions(bucket, compacted), writer);
            }

            writer.EndBucket(bucket);
        }

        writer.End();
    }

    private static void WriteKeys(Action<KeyBucketVisitor> records, long? compacted, BoltWriter writer)
    {
        var live = compacted is { } at ? LiveRecords.Mark(records, at, ignoreEmptyKey: false) : null;
        long ordinal = 0;
        records(
            (revision, key, value) =>
            {
                // As in etcd, a deletion at the compacted revision stays, because it may be the newest record.
                if (live is null || live.Contains(ordinal++) || revision.Main >= compacted)
                {
                    writer.Add(key, value);
                }
            }
        );
    }

    // The snapshot may be newer than the point's recorded revision, so the first changes may be in it already.
    private void VisitKeys(BoltFile file, long compacted, KeyBucketVisitor visitor, CancellationToken cancellationToken)
    {
        var highest = compacted;
        file.ForEachRecord(
            (revision, key, value) =>
            {
                highest = Math.Max(highest, revision.Main);
                if (revision.Main <= _end)
                {
                    visitor(revision, key, value);
                }
            },
            cancellationToken
        );
        _changes.Content.Position = 0;
        foreach (var record in ChangeRecord.ReadAll(_changes.Content).Where(record => record.After >= highest))
        {
            cancellationToken.ThrowIfCancellationRequested();
            foreach (var (index, change) in WatchResponse.Parser.ParseFrom(record.Body.Span).Events.Index())
            {
                var revision = new KeyRevision(record.After + 1, change.Type == Event.Types.EventType.Delete);
                visitor(
                    revision,
                    revision.KeyOf(index),
                    (revision.IsTombstone ? new KeyValue { Key = change.Kv.Key } : change.Kv).ToByteArray()
                );
            }
        }
    }

    /// <returns>By key in hexadecimal, which sorts as the bytes do.</returns>
    private SortedDictionary<string, byte[]> Additions(string bucket, long? compacted) =>
        (bucket, compacted) switch
        {
            (Leases, _) => _leases,
            (KeyBucket.Meta, { } revision) => new(StringComparer.Ordinal)
            {
                [Convert.ToHexString("finishedCompactRev"u8)] = KeyRevision.Write(revision),
                [Convert.ToHexString("scheduledCompactRev"u8)] = KeyRevision.Write(revision),
            },
            _ => new(StringComparer.Ordinal),
        };

    internal static void WriteMerged(
        BoltFile file,
        string bucket,
        SortedDictionary<string, byte[]> records,
        BoltWriter writer
    )
    {
        file.ForEach(bucket, (key, value) => records.TryAdd(Convert.ToHexString(key), value.ToArray()));
        foreach (var (key, value) in records)
        {
            writer.Add(Convert.FromHexString(key), value);
        }
    }
}
