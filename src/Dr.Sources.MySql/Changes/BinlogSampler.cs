using Dr.Segments;
using Dr.Sources.MySql.Binlog;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Changes;

/// <summary>Samples the end of a server's binary log and its replication, and confirms the time that they cover.</summary>
internal sealed class BinlogSampler(
    MySqlSession session,
    ReplicationProbe probe,
    SegmentWriter writer,
    IReadOnlyList<string> schemas,
    TimeProvider clock
)
{
    private int _channels = writer.Replica?.Channels ?? 0;

    public CommitTimes Times { get; } =
        new(new(writer.Replica?.ReadUntil ?? writer.Until, writer.Until, writer.Position.Offset, writer.Until));

    public ReplicationProgress Replication { get; } = new(writer.Until, probe.ServerId, probe.IsGalera, probe.Timeout);

    public static async Task<BinlogSampler> OpenAsync(
        MySqlSession session,
        SegmentWriter writer,
        IReadOnlyList<string> schemas,
        TimeProvider clock,
        CancellationToken cancellationToken
    ) => new(session, await ReplicationProbe.OpenAsync(session, clock, cancellationToken), writer, schemas, clock);

    public static Task<SqlRow?> StatusAsync(MySqlSession session, CancellationToken cancellationToken) =>
        session.FirstAsync(session.Flavour.BinlogStatement, "read the binary log's position", cancellationToken);

    /// <exception cref="GapException">It is not the log that Dr has followed.</exception>
    public async Task SampleAsync(CancellationToken cancellationToken)
    {
        var asked = clock.GetUtcNow();
        // Replication is read first, so that the end of the log includes all that the server had applied by then.
        var sample = await probe.SampleAsync(cancellationToken);
        if (ReplicationFilters.Describe(sample.Channels.Select(channel => channel.Row), schemas) is { } filtered)
        {
            throw new GapException(filtered);
        }

        Replication.Observe(sample, asked);
        var end = await EndAsync(cancellationToken);
        Times.Add(new CommitTimes.Sample(asked, clock.GetUtcNow(), end, Replication.Confirmed));
        if (Replication.Channels < _channels)
        {
            // The server was promoted, or its replication is being set up again. What it lacks may never arrive, or arrive too late.
            writer.MarkInexact(new TimeRange(writer.Until, asked));
        }

        _channels = Replication.Channels;
    }

    /// <summary>Stores a segment. The writer must have every transaction up to the newest sample.</summary>
    public async Task ConfirmAsync(CancellationToken cancellationToken)
    {
        Replication.ConfirmIdle();
        await writer.ConfirmAsync(Replication.Confirmed, Replication.State, cancellationToken);
        Times.ForgetOlder(writer.Until);
    }

    private async Task<long> EndAsync(CancellationToken cancellationToken)
    {
        var status =
            await StatusAsync(session, cancellationToken)
            ?? throw new GapException("the server no longer writes a binary log");
        var end = BinlogRecords.PositionOf(status.Text("File"), status.Number("Position") ?? 0, schemas);
        return end.Log != writer.Position.Log
                ? throw new GapException(
                    $"the binary log or the schemas changed: Dr followed {writer.Position.Log}, and now has {end.Log}"
                )
            : end.Offset < Times.Newest.End
                ? throw new GapException("the binary log was reset, or another server answers")
            : end.Offset;
    }
}
