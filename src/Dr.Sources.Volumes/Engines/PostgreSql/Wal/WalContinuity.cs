using Dr.Segments;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;

namespace Dr.Sources.Volumes.Engines.PostgreSql.Wal;

/// <summary>Decides whether a primary continues the stored chain.</summary>
internal sealed class WalContinuity(WalServer server, WalSession session, ChangeFingerprints fingerprints)
{
    // Each header of the chain lists them.
    private const int MaxBranches = 30;
    private const int BufferSize = 64 << 10;

    // A few other records may precede that of the promotion.
    private const int FirstRecords = 3;

    private static readonly TimeSpan s_clockStep = TimeSpan.FromMinutes(1);

    public static string FingerprintOf(uint checksum, ChangeFingerprints fingerprints) =>
        fingerprints.Of(BitConverter.GetBytes(checksum));

    /// <exception cref="GapException">Later commits would all get the time of the last one.</exception>
    public static void RequireSteadyClock(OpenSegment open, WalPoll poll)
    {
        if (open.Until - poll.AnsweredAt > s_clockStep)
        {
            throw new GapException("the clock of Dr's machine was set back");
        }
    }

    /// <returns>The failovers since the last record, oldest first.</returns>
    /// <exception cref="GapException">It does not.</exception>
    public async Task<List<LogBranch>> VerifyAsync(OpenSegment open, WalPoll poll, CancellationToken cancellationToken)
    {
        var facts = open.Facts;
        var forks = server.History.ForksAfter(facts.Timeline, server.Claim);
        if (
            forks is null
            || facts.FileSize != server.Layout.SegmentSize
            || (forks is [] && (facts.Branches[^1].Claim != server.Claim || poll.Inserted < open.Position))
        )
        {
            throw Replaced();
        }

        var oldest = Math.Max(facts.Branches[^1].Start, facts.Base?.Offset ?? 0);
        foreach (var fork in forks)
        {
            await RequireFailoverAsync(fork, cancellationToken);
            oldest =
                fork.Start >= oldest
                    ? fork.Start
                    : throw new GapException("a replica that was far behind has been promoted");
        }

        if (facts.Branches.Count + forks.Count > MaxBranches)
        {
            throw new GapException($"it has had {MaxBranches} failovers");
        }

        if (forks is [] || forks[0].Start >= open.Position)
        {
            await RequireLastRecordAsync(open, cancellationToken);
        }

        return forks;
    }

    private static GapException Replaced() => new("it was restored or replaced");

    // A restore also starts a timeline, but with a checkpoint.
    private async Task RequireFailoverAsync(LogBranch fork, CancellationToken cancellationToken)
    {
        var records = await ReadAsync(fork.Start, FirstRecords, cancellationToken);
        if (!records.Exists(record => record.Kind == WalKind.Promotion))
        {
            throw records.Count == 0
                ? new GapException("it is on a new timeline, whose first WAL is gone")
                : Replaced();
        }
    }

    private async Task RequireLastRecordAsync(OpenSegment open, CancellationToken cancellationToken)
    {
        if (open.Facts.LastRecord is not { } last)
        {
            throw new GapException("the connection ended before any of its WAL was read");
        }

        // If its segment is gone, only the link of the next record can be checked.
        var isSame = await ReadAsync(last.Start, 1, cancellationToken) is [var found, ..]
            ? !fingerprints.CanCompare(last.Fingerprint)
                || FingerprintOf(found.Checksum, fingerprints) == last.Fingerprint
            : server.Layout.SegmentEnd(last.Start) <= open.Position;
        if (!isSame)
        {
            throw new GapException(
                "its server no longer has the last stored record: it has removed that WAL, or was restored"
            );
        }
    }

    /// <returns>Fewer records if the WAL ends or is gone.</returns>
    private async Task<List<(WalKind Kind, uint Checksum)>> ReadAsync(
        long position,
        int count,
        CancellationToken cancellationToken
    )
    {
        var records = new List<(WalKind, uint)>();
        var parser = new WalParser(server.Layout, position, null);
        var buffer = new byte[BufferSize];
        while (
            records.Count < count
            && !parser.IsInvalid
            && await session.ReadAsync(parser.Next, long.MaxValue, buffer, cancellationToken) is > 0 and var length
        )
        {
            ReadOnlySpan<byte> bytes = buffer.AsSpan(0, length);
            while (records.Count < count && parser.TryRead(ref bytes, out var record))
            {
                records.Add((record.Kind, record.Checksum));
            }
        }

        // The node closes the files when the server ends, and that is not a gap.
        return await session.QueryAsync("SELECT 1", cancellationToken) is null ? throw session.Lost() : records;
    }
}
