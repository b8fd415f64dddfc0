using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Dr.Json;
using Dr.Segments;

namespace Dr.Sources.Volumes.Format;

/// <summary>The <see cref="SegmentHeader.Facts"/> of a database's log: the state of its chain at the end of that segment. Pure.</summary>
/// <param name="Since">When the chain began.</param>
/// <param name="FileSize">Of the server's log files.</param>
/// <param name="Branches">Oldest first. The segment is on the last.</param>
internal sealed record LogFacts(DateTimeOffset Since, long FileSize, IReadOnlyList<LogBranch> Branches)
{
    public LogCommit? LastCommit { get; init; }

    /// <summary>How many transactions it has. Those that an earlier release has stored are not counted.</summary>
    public long Commits { get; init; }

    /// <summary>Null until they have been read.</summary>
    public LogSettings? Settings { get; init; }

    /// <summary>The end of the first backup that the chain continues; null until there is one.</summary>
    public LogPlace? Base { get; init; }

    /// <summary>The number of the newest segment that has events; null if none has.</summary>
    public long? LastEvents { get; init; }

    /// <summary>The server has ended, and the chain has all that it wrote.</summary>
    public bool IsStopped { get; init; }

    /// <summary>The chain has ended because the database is gone.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>Null until a record has been read.</summary>
    public LogRecord? LastRecord { get; init; }

    [JsonIgnore]
    public long Timeline => Branches[^1].Timeline;

    public static LogFacts Of(SegmentHeader header) => header.Facts!.Value.Deserialize<LogFacts>(DrJson.Line)!;

    public static LogPlace EndOf(SegmentHeader header) => new(Of(header).Timeline, header.To.Offset);

    /// <summary>The name of a database's log. Its members share it, and a copy on other claims does not.</summary>
    public static string StreamOf(string claim, string path, DatabaseMember member)
    {
        var family = member.Scope is { Length: > 0 } scope ? scope : DatabaseGroups.WithoutOrdinal(claim);
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{family}\n{path}\n{member.Group}"));
        return $"{ClaimName.Of(claim).Namespace}.{Convert.ToHexStringLower(hash, 0, 6)}";
    }

    /// <summary>The namespace in the name of a log.</summary>
    public static string ApplicationOf(string stream) => stream.Split('.')[0];

    /// <summary>Whether a backup of this log's database was taken during the chain, and not on a branch that a failover has abandoned.</summary>
    public bool Continues(StoredServer server)
    {
        var own = Branches.SkipWhile(branch => branch.Timeline != server.Member.Timeline).ToList();
        return server.LogEnd is { } end
            && server.Moment >= Since
            && own is [var first, .. var later]
            && first.Claim == server.Snapshot.Name
            && first.Start <= end.Offset
            && later.TrueForAll(branch => branch.Start >= end.Offset);
    }
}

/// <param name="Start">Its first position in the chain.</param>
/// <param name="Claim">Of the primary from which it was read.</param>
public sealed record LogBranch(long Timeline, long Start, string Claim);

/// <summary>A position between two records. After a failover, the offset may be lower than an earlier one.</summary>
public sealed record LogPlace(long Timeline, long Offset)
{
    public bool IsAfter(LogPlace other) => (Timeline, Offset).CompareTo((other.Timeline, other.Offset)) > 0;
}

/// <summary>The server's configuration files, which its log does not have.</summary>
/// <param name="Fingerprint">See <see cref="ChangeFingerprints"/>.</param>
/// <param name="Changed">Has all changes of the last segment in which they changed; null if they have not.</param>
internal sealed record LogSettings(string Fingerprint, TimeRange? Changed);

/// <param name="Time">By Dr's clock, rounded up to a millisecond.</param>
internal sealed record LogCommit(DateTimeOffset Time, LogPlace End);

/// <summary>The last record that was read, and the server that has written it.</summary>
/// <param name="Fingerprint">See <see cref="ChangeFingerprints"/>.</param>
/// <param name="ServerStart">By the server's clock.</param>
/// <param name="Skew">How far that clock is ahead of Dr's.</param>
internal sealed record LogRecord(
    long Start,
    string Fingerprint,
    bool IsShutdown,
    DateTimeOffset ServerStart,
    TimeSpan Skew
);
