namespace Dr.Sources.Volumes.Format;

/// <summary>The stored bytes that take a database from its backup to the end of one commit.</summary>
/// <param name="Forks">The branches after that of <paramref name="From"/>.</param>
/// <param name="FileSize">Of the server's log files.</param>
public sealed record LogReplay(
    LogSegments Segments,
    LogPlace From,
    LogPlace To,
    IReadOnlyList<LogBranch> Forks,
    long FileSize
)
{
    public long Bytes => To.Offset - From.Offset;
}

/// <param name="Digest">Of the last header.</param>
public sealed record LogSegments(string Stream, RecoveryPointId Chain, long First, long Last, Digest Digest);
