using System.Text;
using Dr.Sources.MySql.Format.Scripts;
using MySqlConnector;

namespace Dr.Sources.MySql.Client;

/// <summary>A prepared INSERT for a fixed number of rows, which saves the server from parsing SQL text.</summary>
internal sealed class PreparedInsert
{
    private const byte Prepare = 0x16;
    private const byte Execute = 0x17;
    private const byte Close = 0x19;

    // A server takes 65,535, and describes each of them when it prepares the statement.
    private const int MaxValues = 8192;
    private readonly MySqlConnection _connection;
    private readonly byte[] _head;
    private readonly int _rows;
    private readonly byte[] _id;
    private readonly ParameterBlock _values;

    private PreparedInsert(MySqlConnection connection, byte[] head, int columns, int rows, byte[] id)
    {
        (_connection, _head, _rows, _id) = (connection, head, rows, id);
        // the statement, no cursor, once
        _values = new ParameterBlock([.. id, 0, 1, 0, 0, 0], columns * rows, InsertRows.LargestInsert);
    }

    /// <param name="connection">Must be idle.</param>
    /// <param name="head">The INSERT up to its first row.</param>
    /// <param name="rows">Rows per batch; reduced if there would be too many values.</param>
    /// <param name="cancellationToken">Closes the connection.</param>
    /// <exception cref="MySqlException">The server refused; the connection can be used again.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    public static async Task<PreparedInsert> PrepareAsync(
        MySqlConnection connection,
        byte[] head,
        int columns,
        int rows,
        CancellationToken cancellationToken
    )
    {
        rows = Math.Clamp(rows, 1, Math.Max(1, MaxValues / columns));
        var row = $"({string.Join(',', Enumerable.Repeat('?', columns))})";
        var sql = Encoding.UTF8.GetBytes(string.Join(',', Enumerable.Repeat(row, rows)));
        var id = await StatementWire.PrepareAsync(connection, [Prepare, .. head], sql, cancellationToken);
        return new PreparedInsert(connection, head, columns, rows, id);
    }

    /// <summary>Whether it is the same INSERT apart from its rows.</summary>
    public bool IsFor(ReadOnlySpan<byte> head) => head.SequenceEqual(_head);

    /// <summary>Takes one batch of rows.</summary>
    /// <param name="rows">The rows of an INSERT of at most <see cref="InsertRows.LargestInsert"/> bytes.</param>
    /// <returns>Bytes taken; 0 if there are too few rows or a value is not a plain literal.</returns>
    public int Take(ReadOnlySpan<byte> rows)
    {
        _values.Clear();
        var left = rows;
        for (var taken = 0; taken < _rows; )
        {
            if (!InsertRows.TryTake(ref left, out var kind, out var value, out var endsRow))
            {
                return 0;
            }

            _values.Add(kind, value);
            taken += endsRow ? 1 : 0;
        }

        return rows.Length - left.Length;
    }

    /// <summary>Inserts the batch.</summary>
    /// <inheritdoc cref="StatementWire.ExecuteAsync"/>
    public Task<long> ExecuteAsync(CancellationToken cancellationToken) =>
        StatementWire.ChangeAsync(_connection, [Execute], _values.Bytes, cancellationToken);

    /// <summary>Deallocates the statement on the server.</summary>
    /// <exception cref="IOException">The connection broke.</exception>
    public Task CloseAsync(CancellationToken cancellationToken) =>
        StatementWire.SendAsync(_connection, [Close, .. _id], cancellationToken);
}
