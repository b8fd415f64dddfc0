using Dr.Sources.MySql.Format.Scripts;
using MySqlConnector;

namespace Dr.Sources.MySql.Client;

/// <summary>Loads rows from a Dr dump: in bulk through a prepared statement, and the remainder as SQL text (docs/decisions/0007).</summary>
/// <param name="connection">Must not be used concurrently.</param>
internal sealed class InsertWire(MySqlConnection connection)
{
    // Smaller statements run faster as text than they can be prepared.
    private const int Worthwhile = 256 * 1024;

    // A table's INSERTs are about equally long, so ten batches of this share leave few rows over in any of them. With three batches,
    // the server needs 10% more CPU time for a restore. More than ten only add round trips.
    private const double Share = 0.98 / 10;
    private PreparedInsert? _prepared;
    private bool _isRefused;

    /// <inheritdoc cref="StatementWire.ExecuteAsync"/>
    public async Task<long> ExecuteAsync(ReadOnlyMemory<byte> insert, CancellationToken cancellationToken)
    {
        var head = insert[..InsertRows.HeadSize(insert.Span)];
        var rows = insert[head.Length..];
        long changed = 0;
        if (
            insert.Length is >= Worthwhile and <= InsertRows.LargestInsert
            && await PrepareAsync(head, rows, cancellationToken)
        )
        {
            while (_prepared!.Take(rows.Span) is > 0 and var taken)
            {
                changed += await _prepared.ExecuteAsync(cancellationToken);
                rows = rows[taken..];
            }
        }

        return rows.IsEmpty
            ? changed
            : changed + await StatementWire.ExecuteAsync(connection, With(head, rows, insert), cancellationToken);
    }

    private static ReadOnlyMemory<byte> With(
        ReadOnlyMemory<byte> head,
        ReadOnlyMemory<byte> rows,
        ReadOnlyMemory<byte> insert
    ) => head.Length + rows.Length == insert.Length ? insert : (byte[])[.. head.Span, .. rows.Span];

    private async Task<bool> PrepareAsync(
        ReadOnlyMemory<byte> head,
        ReadOnlyMemory<byte> rows,
        CancellationToken cancellationToken
    )
    {
        if (_isRefused || _prepared?.IsFor(head.Span) == true)
        {
            return !_isRefused;
        }

        if (ShapeOf(rows.Span) is not (> 0 and var count, var columns))
        {
            return false;
        }

        try
        {
            await (_prepared?.CloseAsync(cancellationToken) ?? Task.CompletedTask);
            _prepared = null;
            _prepared = await PreparedInsert.PrepareAsync(
                connection,
                head.ToArray(),
                columns,
                (int)(count * Share),
                cancellationToken
            );
            return true;
        }
        catch (MySqlException exception) when (exception.ErrorCode == MySqlErrorCode.MaxPreparedStatementCountReached)
        {
            // A server may allow no prepared statements; text always works.
            _isRefused = true;
            return false;
        }
    }

    // Returns zero rows if any value is not a plain literal.
    private static (int Rows, int Columns) ShapeOf(ReadOnlySpan<byte> rows)
    {
        var count = 0;
        var values = 0;
        while (!rows.IsEmpty)
        {
            if (!InsertRows.TryTake(ref rows, out _, out _, out var endsRow))
            {
                return (0, 0);
            }

            values++;
            count += endsRow ? 1 : 0;
        }

        return (count, values / Math.Max(1, count));
    }
}
