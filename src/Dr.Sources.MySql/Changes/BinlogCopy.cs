using Dr.Errors;
using Dr.Segments;
using Dr.Sources.MySql.Binlog;

namespace Dr.Sources.MySql.Changes;

/// <summary>Writes the transactions of one downloaded file, up to the newest sample of the log's end.</summary>
internal sealed class BinlogCopy(
    SegmentWriter writer,
    CommitTimes times,
    ReplicationProgress replication,
    IReadOnlySet<string> schemas
)
{
    /// <param name="events">From <see cref="BinlogMark.LastSize"/> bytes before the position of the writer.</param>
    /// <returns>Whether the sample was reached; false if the file ends before it.</returns>
    /// <exception cref="GapException">It is another file than before, or a transaction cannot be replayed.</exception>
    public async Task<bool> RunAsync(Stream events, CancellationToken cancellationToken)
    {
        using var all = BinlogEvent
            .ReadAll(events, hasChecksums: false)
            .SkipWhile(next => next.Type != BinlogEventType.Format)
            .GetEnumerator();
        var format = all.MoveNext() ? all.Current : throw Unreadable();
        var file = BinlogRecords.Split(writer.Position.Offset).File;
        var mark = CheckHistory(format, all, file);
        var time = (At: default(DateTimeOffset), IsReplicated: false);
        var filter = new TransactionFilter(format, schemas, (kind, body) => Keep(kind, body, time));
        await CommitAsync(format);
        while (writer.Position.Offset < times.Newest.End && all.MoveNext())
        {
            time = filter.IsOpen ? time : TimeOf(all.Current);
            var isInTransaction = filter.IsOpen;
            await TakeAsync(filter, all.Current, cancellationToken);
            if (!filter.IsOpen)
            {
                var last = all.Current.Bytes;
                mark =
                    isInTransaction ? new(mark.File, last.Length, writer.Fingerprints.Of(last))
                    : BinlogRecords.Join(file, all.Current.End) > writer.Position.Offset ? new(mark.File)
                    : mark;
                await CommitAsync(all.Current);
            }
        }

        return writer.Position.Offset >= times.Newest.End;

        Task CommitAsync(BinlogEvent last) =>
            writer.CommitAsync(
                writer.Position with
                {
                    Offset = Math.Max(writer.Position.Offset, BinlogRecords.Join(file, last.End)),
                    Mark = $"{mark}",
                },
                cancellationToken
            );
    }

    /// <param name="first">The first event of a transaction. It keeps the time and the ID of the server that committed it first.</param>
    private (DateTimeOffset At, bool IsReplicated) TimeOf(BinlogEvent first)
    {
        var after = writer.Position.Offset;
        if (!replication.IsReplicated(first.ServerId))
        {
            return (times.Of(after, first.Time), false);
        }

        replication.Read(first.ServerId, first.Time, times.With(after).Asked);
        return (times.OfReplicated(after, first.Time, first.ServerId), true);
    }

    private void Keep(char kind, byte[] body, (DateTimeOffset At, bool IsReplicated) time)
    {
        // It arrived after a later transaction of another server, and a replay cannot change their order.
        if (time.IsReplicated && writer.NewestRecord - time.At > CommitTimes.Resolution)
        {
            writer.MarkInexact(new TimeRange(time.At, writer.NewestRecord));
        }

        writer.Add(new ChangeRecord(kind, time.At, writer.Position.Offset, body));
    }

    /// <summary>Reads up to the position of the writer.</summary>
    private BinlogMark CheckHistory(BinlogEvent format, IEnumerator<BinlogEvent> events, long file)
    {
        var mark = BinlogMark.Of(writer);
        if (mark.File is null && format.IsOfStartup)
        {
            throw new GapException(
                "the database server was restarted, and its binary log cannot show whether the data was replaced meanwhile"
            );
        }

        if (!mark.Matches(format))
        {
            throw new GapException($"binary log {file} was replaced: the log was reset, or another server answers");
        }

        if (mark.LastSize > 0 && ReadLastFingerprint(events, file) != mark.LastFingerprint)
        {
            throw new GapException(
                $"binary log {file} no longer has the last transaction that Dr read: the server was reverted or replaced"
            );
        }

        return mark with
        {
            File = BinlogMark.FileOf(format),
        };
    }

    // The server may first send events that describe the file.
    private string? ReadLastFingerprint(IEnumerator<BinlogEvent> events, long file)
    {
        while (events.MoveNext())
        {
            if (BinlogRecords.Join(file, events.Current.End) >= writer.Position.Offset)
            {
                return writer.Fingerprints.Of(events.Current.Bytes);
            }
        }

        return null;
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
            var before = times.Before(writer.Position.Offset);
            await writer.ConfirmAsync(
                replication.Logged is { } logged && logged > before.Confirmed ? logged : before.Confirmed,
                replication.State is { } state ? state with { ReadUntil = before.Asked } : null,
                cancellationToken
            );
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
