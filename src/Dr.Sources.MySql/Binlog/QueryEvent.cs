using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;
using Dr.Sources.MySql.Format.Scripts;

namespace Dr.Sources.MySql.Binlog;

/// <summary>A statement in a binary log, with the session that ran it.</summary>
/// <param name="Schema">The session's default schema; empty if it had none.</param>
/// <param name="IsText">Whether the statement is valid UTF-8, so that <paramref name="Text"/> has its exact bytes.</param>
internal sealed record QueryEvent(string Schema, string Text, LoggedSession Session, bool IsText)
{
    private const int FixedSize = 13;

    /// <summary>The server's error number if the statement failed after it had changed something; otherwise 0.</summary>
    public int Error { get; init; }

    public SqlQuoting Quoting => Session.Quoting;

    public static QueryEvent Of(BinlogEvent query)
    {
        var body = query.Body;
        var variables = body.Slice(FixedSize, BinaryPrimitives.ReadUInt16LittleEndian(body[11..]));
        var schema = body.Slice(FixedSize + variables.Length, body[8]);
        var text = body[(FixedSize + variables.Length + schema.Length + 1)..];
        return new QueryEvent(
            Encoding.UTF8.GetString(schema),
            Encoding.UTF8.GetString(text),
            new LoggedSession(query.Time, variables),
            Utf8.IsValid(text)
        )
        {
            Error = BinaryPrimitives.ReadUInt16LittleEndian(body[9..]),
        };
    }
}
