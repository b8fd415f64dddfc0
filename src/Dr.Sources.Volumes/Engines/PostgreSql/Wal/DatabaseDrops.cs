using static System.Buffers.Binary.BinaryPrimitives;

namespace Dr.Sources.Volumes.Engines.PostgreSql.Wal;

/// <summary>
/// Follows <c>DROP DATABASE</c>. It first marks the database as invalid, outside any transaction, so a replay must stop before that
/// record and not before the commit. The mark is an update in place of the row that the transaction deletes next. Pure.
/// </summary>
internal sealed class DatabaseDrops
{
    // VACUUM updates the same row in place.
    private static readonly TimeSpan s_longestPause = TimeSpan.FromSeconds(2);

    private readonly Dictionary<uint, Drop> _open = [];
    private readonly Dictionary<(RelationFile File, uint Block, ushort Row), Drop> _marked = [];

    /// <summary>While this holds, no time is confirmed.</summary>
    public bool IsUnderWay => _open.Count > 0;

    /// <param name="confirmed">The record is later than this.</param>
    public void Add(WalRecord record, DateTimeOffset confirmed)
    {
        if (record.Kind == WalKind.Abort)
        {
            _open.Remove(record.Transaction);
        }
        else if (record.Kind == WalKind.DropDatabase && record.Transaction != 0)
        {
            _open.TryAdd(record.Transaction, new());
            _open[record.Transaction].Database = ReadUInt32LittleEndian(record.Decode(out _));
        }
        else if (
            record.Kind is WalKind.InPlace or WalKind.Delete
            && record.Decode(out var block) is var data
            && block.File.Database == 0
        )
        {
            if (record.Kind == WalKind.InPlace)
            {
                _marked[(block.File, block.Number, ReadUInt16LittleEndian(data))] = new();
            }
            else if (_marked.Remove((block.File, block.Number, ReadUInt16LittleEndian(data[4..])), out var drop))
            {
                _open[record.Transaction] = confirmed - drop.Since > s_longestPause ? new() : drop;
            }
        }
    }

    /// <returns>If the transaction has dropped a database: its OID, and the time of the first commit at which it was invalid.</returns>
    public (uint Database, DateTimeOffset Since)? Commit(uint transaction, DateTimeOffset time)
    {
        foreach (var (row, drop) in _marked)
        {
            if (time - (drop.Since ??= time) > s_longestPause)
            {
                _marked.Remove(row);
            }
        }

        foreach (var drop in _open.Values)
        {
            drop.Since ??= time;
        }

        return _open.Remove(transaction, out var own) && own.Database is { } id ? (id, own.Since!.Value) : null;
    }

    private sealed class Drop
    {
        public uint? Database { get; set; }

        public DateTimeOffset? Since { get; set; }
    }
}
