using System.Text;
using Dr.Capture;
using Dr.Errors;
using Dr.Pipelines;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Rows;
using Dr.Sources.MySql.Schemas;
using MySqlConnector;

namespace Dr.Sources.MySql.Capture;

/// <summary>Writes rows as INSERT statements and digests them. If a connection is lost, another one in the snapshot retries.</summary>
internal sealed class DataArtifact(
    ArtifactName name,
    string schema,
    IReadOnlyList<PlannedPart> parts,
    Snapshot snapshot
) : IArtifactCapture
{
    private const int MaxAttempts = 3;
    private int _attempts;

    public ArtifactName Name => name;

    /// <summary>Whether writers are blocked until it is written.</summary>
    public bool IsAwaited => !parts[0].Table.Transactional;

    public bool CanRetry => _attempts < MaxAttempts && !snapshot.IsLost;

    /// <summary>Null until the artifact is written.</summary>
    public MySqlDataFacts? Written { get; private set; }

    /// <summary>Bytes of the largest statement.</summary>
    public long LargestStatement { get; private set; }

    public async Task WriteAsync(HashedSink sink, CancellationToken cancellationToken)
    {
        _attempts++;
        try
        {
            Written = await snapshot.ReadAsync(
                isCovered: !IsAwaited,
                session => DedicatedThread.RunAsync(() => Write(session, sink, cancellationToken)),
                cancellationToken
            );
        }
        catch (DatabaseException exception)
            when (exception.IsLost
                || exception.Number is MySqlErrorCode.QueryInterrupted or MySqlErrorCode.LockWaitTimeout
            )
        {
            throw new SourceUnavailableException(exception.Message, exception.Hint, exception);
        }

        if (IsAwaited)
        {
            await snapshot.Uncovered.EndOneAsync(cancellationToken);
        }
    }

    private MySqlDataFacts Write(MySqlSession session, HashedSink sink, CancellationToken cancellationToken)
    {
        sink.Write(Encoding.UTF8.GetBytes(SessionHeader.OfBytes(schema)));
        return new MySqlDataFacts(name, [.. parts.Select(part => Write(session, part, sink, cancellationToken))]);
    }

    private MySqlPartFacts Write(
        MySqlSession session,
        PlannedPart part,
        HashedSink sink,
        CancellationToken cancellationToken
    )
    {
        var table = part.Table;
        var query = new RowQuery(schema, table.Name, table.Columns, part.Where, table.Key);
        using var rows = new RowStream(session, query, cancellationToken);
        var inserts = new InsertWriter(table.Name, table.Columns, sink);
        var digester = new RowDigester();
        var row = new RowBuffer();
        while (rows.Read(row))
        {
            digester.Add(row);
            inserts.Add(row);
        }

        inserts.End();
        LargestStatement = Math.Max(LargestStatement, inserts.Largest);
        var unkept = table
            .Columns.Zip(inserts.Unkept, (column, values) => new MySqlUnkeptFacts(column.Facts.Name, values))
            .Where(column => column.Rows > 0)
            .ToList();
        return new MySqlPartFacts(table.Name, digester.SoFar, part.Where, unkept.Count == 0 ? null : unkept);
    }
}
