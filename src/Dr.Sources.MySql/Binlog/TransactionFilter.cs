using Dr.Segments;
using Dr.Sources.MySql.Schemas;
using Effect = Dr.Sources.MySql.Binlog.LoggedStatement.Effect;

namespace Dr.Sources.MySql.Binlog;

/// <summary>Groups the events of one binary log file into transactions, and keeps what changes the protected schemas.</summary>
/// <param name="format">The file's format description.</param>
/// <param name="keep">Receives the kind and body of each record of the current transaction.</param>
internal sealed class TransactionFilter(BinlogEvent format, IReadOnlySet<string> schemas, Action<char, byte[]> keep)
{
    // Keeps the BINLOG statement of a replay far below the smallest usual max_allowed_packet.
    private const int FullRecord = 1 << 20;
    private const byte StandaloneFlag = 1;

    private readonly Dictionary<long, BinlogEvent> _maps = [];
    private readonly List<BinlogEvent> _rows = [];
    private readonly List<BinlogEvent> _savepoints = [];
    private int _size;
    private bool _hasStarted;
    private bool _hasRecords;

    /// <summary>Whether a transaction has started and not ended.</summary>
    public bool IsOpen { get; private set; }

    /// <summary>The reason for the gap that a DROP DATABASE leaves. Stored segments are recognized by it.</summary>
    public static string Dropped(string schema) => $"the schema {schema} was dropped or restored";

    /// <exception cref="GapException">The event changes the schemas in a way that cannot be replayed.</exception>
    public void Take(BinlogEvent next)
    {
        switch (next.Type)
        {
            case BinlogEventType.MariaDbGtid:
                (IsOpen, _hasStarted) = (true, (next.Body[12] & StandaloneFlag) == 0);
                break;
            case BinlogEventType.MySqlGtid or BinlogEventType.AnonymousGtid or BinlogEventType.TaggedGtid:
                IsOpen = true;
                break;
            case BinlogEventType.Query:
                TakeStatement(next);
                break;
            case BinlogEventType.TableMap
                when schemas.Contains(next.Table.Schema) && next.Table.Name != JournalTable.Name:
                _maps[next.TableId] = next;
                break;
            case BinlogEventType.XaPrepare when _hasRecords:
                throw new GapException("the binary log has an XA transaction, which Dr does not replay");
            case BinlogEventType.Xid or BinlogEventType.XaPrepare:
                End();
                break;
            case BinlogEventType.Incident:
                throw new GapException(
                    "the server recorded an incident in its binary log: changes are missing from it"
                );
            case BinlogEventType.CompressedQuery or BinlogEventType.CompressedTransaction or BinlogEventType.LoadQuery:
                throw new GapException("the binary log has a compressed event, or LOAD DATA as a statement");
            case var _ when next.IsRows:
                TakeRows(next);
                break;
        }
    }

    private void TakeStatement(BinlogEvent next)
    {
        var query = QueryEvent.Of(next);
        var statement = new LoggedStatement(query);
        switch (statement.EffectOn(schemas))
        {
            case Effect.Begin:
                (IsOpen, _hasStarted) = (true, true);
                break;
            case Effect.Rollback when _hasRecords:
                throw new GapException("the binary log has a transaction that was rolled back in part");
            case Effect.Commit or Effect.Rollback:
                _hasStarted = false;
                break;
            case Effect.Savepoint:
                _savepoints.Add(next);
                KeepSavepoints();
                break;
            case Effect.Definition when statement.FindUnrepeatable(schemas) is { } reason:
                throw new GapException($"a DDL statement cannot be replayed exactly: it {reason}");
            case Effect.Definition when query.IsText:
                Keep(BinlogRecords.Definition, next.Bytes);
                break;
            case Effect.Definition:
                throw new GapException("the binary log has a definition that is not valid UTF-8");
            case Effect.DropsSchema:
                throw new GapException(Dropped(query.Schema));
            case Effect.Mixed:
                throw new GapException("one statement changed both protected and unprotected schemas");
            case Effect.Unknown:
                throw new GapException(
                    statement.IsDataChange
                        ? "a session logged a change as a statement instead of rows: check its binlog_format"
                        : "the binary log has a statement that Dr does not recognize"
                );
        }

        if (!_hasStarted)
        {
            End();
        }
    }

    private void TakeRows(BinlogEvent rows)
    {
        if (_maps.ContainsKey(rows.TableId))
        {
            _rows.Add(rows);
            _size += rows.Bytes.Length;
        }

        if (_rows.Count > 0 && (rows.EndsStatement || _size >= FullRecord))
        {
            _rows[^1] = _rows[^1].EndingStatement();
            using var body = new MemoryStream();
            foreach (var one in _maps.Values.Concat(_rows))
            {
                body.Write(one.Bytes);
            }

            Keep(BinlogRecords.Rows, body.ToArray());
            _rows.Clear();
            _size = 0;
        }

        if (rows.EndsStatement)
        {
            _maps.Clear();
        }
    }

    private void Keep(char kind, byte[] body)
    {
        if (!_hasRecords)
        {
            _hasRecords = true;
            keep(BinlogRecords.Format, format.Bytes);
            KeepSavepoints();
        }

        keep(kind, body);
    }

    // Held back until the transaction turns out to change the schemas.
    private void KeepSavepoints()
    {
        if (_hasRecords)
        {
            _savepoints.ForEach(savepoint => keep(BinlogRecords.Savepoint, savepoint.Bytes));
            _savepoints.Clear();
        }
    }

    private void End()
    {
        (IsOpen, _hasStarted, _hasRecords) = (false, false, false);
        _savepoints.Clear();
    }
}
