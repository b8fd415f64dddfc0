using System.Runtime.CompilerServices;
using Dr.Infrastructure.FileSystem;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Segments;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Changes;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Snapshots;

namespace Dr.Sources.Etcd.Browsing;

/// <summary>The keys of a point and their later changes, with their values.</summary>
public static class KeyHistory
{
    /// <param name="name">As <c>ls</c> prints it.</param>
    public delegate void KeyVisitor(string name, ReadOnlySpan<byte> value);

    /// <summary>Visits the keys that existed at the point's recorded revision, at which its changes start.</summary>
    public static async Task ReadKeysAsync(
        RestoreSource.FromPoint source,
        string scratch,
        KeyVisitor visitor,
        CancellationToken cancellationToken
    )
    {
        using var snapshot = AnonymousFile.Create(scratch, $"snapshot-{Environment.ProcessId}");
        await source.CopyAsync(SnapshotArtifact.TheName, snapshot.Content, cancellationToken);
        Visit(snapshot.Path, EtcdSourceFacts.Of(source.Point.Manifest).Revision, visitor, cancellationToken);
    }

    /// <summary>Visits the keys that exist after the changes that are to be replayed on the point.</summary>
    public static async Task ReadReplayedAsync(
        RestoreSource.FromPoint source,
        string scratch,
        KeyVisitor visitor,
        CancellationToken cancellationToken
    )
    {
        var changed = new Dictionary<string, byte[]?>(StringComparer.Ordinal);
        if (source.Replays.TryGetValue(RestoreParts.Etcd, out var replay))
        {
            await foreach (var change in ReadChangesAsync(replay, cancellationToken))
            {
                changed[change.Key] = change.IsDeletion ? null : change.Value.ToArray();
            }
        }

        await ReadKeysAsync(
            source,
            scratch,
            (name, value) =>
            {
                if (!changed.ContainsKey(name))
                {
                    visitor(name, value);
                }
            },
            cancellationToken
        );
        foreach (var (name, value) in changed.Where(pair => pair.Value is not null))
        {
            visitor(name, value);
        }
    }

    public static async IAsyncEnumerable<KeyChange> ReadChangesAsync(
        ChangeReplay replay,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        await foreach (
            var record in replay.ReadAsync(cancellationToken).Where(record => record.Kind == EtcdRecords.Transaction)
        )
        {
            foreach (var change in ChangesIn(record))
            {
                yield return change;
            }
        }
    }

    internal static void Visit(string snapshot, long revision, KeyVisitor visitor, CancellationToken cancellationToken)
    {
        using var file = KeyBucket.Open(snapshot);
        var live = LiveRecords.Mark(
            file,
            Math.Max(revision, file.Compaction().Newest),
            ignoreEmptyKey: true,
            cancellationToken
        );
        long ordinal = 0;
        file.ForEachRecord(
            (_, _, record) =>
            {
                if (live.Contains(ordinal++))
                {
                    visitor(KeyText.Of(KeyValueRecord.Key(record)), KeyValueRecord.Value(record));
                }
            },
            cancellationToken
        );
    }

    // Most values are not looked at, so they are not copied.
    private static List<KeyChange> ChangesIn(ChangeRecord record)
    {
        var changes = new List<KeyChange>(1);
        for (var response = new ProtobufScan(record.Body.Span); response.MoveNext(); )
        {
            if (response.Field == WatchResponse.EventsFieldNumber)
            {
                var change = record.Body.Slice(response.Start, response.Bytes.Length);
                var pair = Field(change, Event.KvFieldNumber).Bytes;
                changes.Add(
                    new(
                        KeyText.Of(Field(pair, KeyValue.KeyFieldNumber).Bytes.Span),
                        Field(pair, KeyValue.ValueFieldNumber).Bytes,
                        Field(change, Event.TypeFieldNumber).Number == (ulong)Event.Types.EventType.Delete,
                        record.Time,
                        record.After
                    )
                );
            }
        }

        return changes;
    }

    private static (ReadOnlyMemory<byte> Bytes, ulong Number) Field(ReadOnlyMemory<byte> message, int number)
    {
        var field = ProtobufScan.At(message.Span, number);
        return (message.Slice(field.Start, field.Bytes.Length), field.Number);
    }
}

/// <param name="After">The revision before it.</param>
public readonly record struct KeyChange(
    string Key,
    ReadOnlyMemory<byte> Value,
    bool IsDeletion,
    DateTimeOffset Time,
    long After
);
