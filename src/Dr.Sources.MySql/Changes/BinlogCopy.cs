using System.Globalization;
using Dr.Errors;
using Dr.Segments;
using Dr.Sources.MySql.Binlog;

namespace Dr.Sources.MySql.Changes;

/// <summary>Writes the transactions of one downloaded file, up to the newest sample of the log's end.</summary>
internal sealed class BinlogCopy(SegmentWriter writer, CommitTimes times, IReadOnlySet<string> schemas)
{
    /// <returns>Whether the sample was reached; false if the file ends before it.</returns>
    /// <exception cref="GapException">It is another file than before, or a transaction cannot be replayed.</exception>
    public async Task<bool> RunAsync(Stream events, CancellationToken cancellationToken)
    {
        using var all = BinlogEvent
            .ReadAll(events, hasChecksums: false)
            .SkipWhile(one => one.Type != BinlogEventType.Format)
            .GetEnumerator();
        var format = all.MoveNext() ? all.Current : throw Unreadable();
        var (file, mark) = (
            BinlogRecords.Split(writer.Position.Offset).File,
            $"server {format.ServerId} at {format.Time.ToUnixTimeSeconds()}"
        );
        // A point does not identify the file. Its mark is its own time, and the file must be older.
        var known = writer.Position.Mark ?? mark;
        if (
            long.TryParse(known, CultureInfo.InvariantCulture, out var taken)
                ? format.Time.ToUnixTimeSeconds() > taken
                : known != mark
        )
        {
            throw new GapException($"binary log {file} was replaced: the log was reset, or another server answers");
        }

        var time = default(DateTimeOffset);
        var filter = new TransactionFilter(
            format,
            schemas,
            (kind, body) => writer.Add(new ChangeRecord(kind, time, writer.Position.Offset, body))
        );
        await CommitAsync(format);
        while (writer.Position.Offset < times.Newest.End && all.MoveNext())
        {
            time = filter.IsOpen ? time : times.Of(writer.Position.Offset, all.Current.Time);
            await TakeAsync(filter, all.Current, cancellationToken);
            if (!filter.IsOpen)
            {
                await CommitAsync(all.Current);
            }
        }

        return writer.Position.Offset >= times.Newest.End;

        Task CommitAsync(BinlogEvent last) =>
            writer.CommitAsync(
                writer.Position with
                {
                    Offset = Math.Max(writer.Position.Offset, BinlogRecords.Join(file, last.End)),
                    Mark = mark,
                },
                cancellationToken
            );
    }

    private async Task TakeAsync(TransactionFilter filter, BinlogEvent next, CancellationToken cancellationToken)
    {
        try
        {
            // Events outside transactions are not kept, and the tools rewrite some of them.
            filter.Take(
                next.IsIntact || !filter.IsOpen
                    ? next
                    : throw new GapException("an event of the binary log has a wrong checksum")
            );
        }
        catch (GapException)
        {
            // Everything up to this transaction stays restorable.
            writer.Abandon();
            await writer.ConfirmAsync(times.Before(writer.Position.Offset), cancellationToken);
            throw;
        }
    }

    private static DrException Unreadable() =>
        new(
            ErrorCode.Failed,
            "the copy of the binary log has no format description",
            "install the client programs of the server's version"
        );
}
