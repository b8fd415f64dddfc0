using Dr.Segments;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Dr.Sources.Volumes.Engines.PostgreSql.Wal;

/// <summary>Adds the bytes that were read from one server to the open segment: whole records, their times and their events.</summary>
internal sealed class WalScanner(WalLayout layout, LogWriter log, EventFinder events, CommitClock times)
{
    // In xl_parameter_change.
    private const int PreparedOffset = 12;
    private const int LevelOffset = 20;

    private WalParser _parser = new(layout, log.Open.Position, log.Open.Facts.LastRecord?.Start);
    private bool _mayLackCommits;

    /// <summary>The position of the next byte that it takes.</summary>
    public long Next => _parser.Next;

    /// <summary>Discards the part of a record that it has.</summary>
    public void Rewind()
    {
        log.Open.SkipTo(log.Open.Position);
        _parser = new(layout, log.Open.Position, log.Open.Facts.LastRecord?.Start);
    }

    public async Task ForkAsync(LogBranch fork, CancellationToken cancellationToken)
    {
        // The old primary may have acknowledged commits that neither Dr nor the replica has received.
        _mayLackCommits = log.Open.Facts is { IsStopped: false, LastRecord.IsShutdown: false };
        events.MoveTo(log.Open);
        await log.ForkAsync(fork, cancellationToken);
        times.Restarted();
        Rewind();
    }

    /// <returns>False if the WAL ends in these bytes.</returns>
    /// <exception cref="GapException">A record cannot be replayed.</exception>
    public bool Add(ReadOnlySpan<byte> bytes, DateTimeOffset now)
    {
        var open = log.Open;
        (long Start, uint Checksum, WalKind Kind)? last = null;
        open.Data.Write(bytes);
        while (last?.Kind != WalKind.Switch && _parser.TryRead(ref bytes, out var record))
        {
            Add(record, open, now);
            last = (record.Start, record.Checksum, record.Kind);
        }

        if (last is var (start, checksum, kind))
        {
            var fingerprint = WalContinuity.FingerprintOf(checksum, log.Fingerprints);
            open.Facts = open.Facts with
            {
                IsStopped = false,
                LastRecord = new(start, fingerprint, kind == WalKind.Shutdown, times.ServerStart, times.Skew),
            };
        }

        if (last?.Kind == WalKind.Switch)
        {
            open.SkipTo(layout.SegmentEnd(open.Position - 1));
            open.IsUrgent = true;
            Rewind();
        }

        if (open.Facts.LastCommit is { } commit && !events.Drops.IsUnderWay)
        {
            open.Confirm(commit.Time.AddMilliseconds(-1));
        }

        return !_parser.IsInvalid;
    }

    private static void RequireReplayable(WalRecord record)
    {
        if (record.Kind == WalKind.Tablespace)
        {
            throw new GapException("a tablespace was created or dropped");
        }

        // A replay has the limits of the backup.
        if (record.Kind == WalKind.ParameterChange && record.Decode(out _) is var data)
        {
            if (ReadInt32LittleEndian(data[LevelOffset..]) == 0)
            {
                throw new GapException("it ran with wal_level minimal");
            }

            if (ReadInt32LittleEndian(data[PreparedOffset..]) > 0)
            {
                throw new GapException("its limits have changed, and it allows prepared transactions");
            }
        }
    }

    private void Add(WalRecord record, OpenSegment open, DateTimeOffset now)
    {
        RequireReplayable(record);
        var kind = record.Kind;
        if (kind is not (WalKind.Commit or WalKind.Prepare or WalKind.AbortPrepared or WalKind.Promotion))
        {
            open.Advance(record.End);
            events.Add(record, open.Until);
            if (kind == WalKind.Shutdown)
            {
                times.Restarted();
            }

            return;
        }

        if (!events.Drops.IsUnderWay)
        {
            times.Confirm(open);
        }

        var time = times.Convert(record.Time, record.End, open, now);
        open.Advance(record.End);
        if (kind == WalKind.Commit)
        {
            events.Commit(record, time, open);
            return;
        }

        if (kind == WalKind.Promotion && _mayLackCommits)
        {
            open.MarkInexact(open.Until.AddMilliseconds(1), time);
        }

        events.Add(record, open.Until);
        events.Drops.Commit(0, open.AddCommit(time, isApart: false));
    }
}
