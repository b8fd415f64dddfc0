using System.Text.Json;
using System.Text.Json.Serialization;
using Dr.Leases;

namespace Dr.Segments;

/// <summary>The signed first line of a segment. docs/design/recovery-point-format.md has every field.</summary>
public sealed record SegmentHeader
{
    public const string FormatName = "dr-segment";

    /// <summary>The <see cref="Until"/> of a chain that begins on a stopped replica, until replication resumes.</summary>
    public static readonly DateTimeOffset UnknownTime = DateTimeOffset.UnixEpoch;

    public string Format { get; init; } = FormatName;

    public string Version { get; init; } = "1.0";

    public required ClusterName Cluster { get; init; }

    public required string Source { get; init; }

    /// <summary>The point at which its chain begins.</summary>
    public required RecoveryPointId Chain { get; init; }

    /// <summary>From 1 in each chain.</summary>
    public required long Number { get; init; }

    /// <summary>The digest of the previous header; null for the first.</summary>
    public Digest? Previous { get; init; }

    public required LogPosition From { get; init; }

    public required LogPosition To { get; init; }

    /// <summary>The previous segment's <see cref="Until"/>, or the moment of the chain's point.</summary>
    public required DateTimeOffset Since { get; init; }

    /// <summary>The chain holds every transaction that was committed by this time; for a replica, on its primaries.</summary>
    public required DateTimeOffset Until { get; init; }

    /// <summary>Null if the followed server cannot be behind another.</summary>
    public ReplicaState? Replica { get; init; }

    /// <summary>The chain holds every transaction that the followed server itself had by this time.</summary>
    [JsonIgnore]
    public DateTimeOffset ReadUntil => Replica?.ReadUntil ?? Until;

    /// <summary>Moments at which a replay may lack transactions, although <see cref="Until"/> is later.</summary>
    public TimeRange? Inexact { get; init; }

    /// <summary>The time of its last change; null if it has none.</summary>
    public DateTimeOffset? LastChange { get; init; }

    /// <summary>Dr was not connected for some of its time, and read those changes later.</summary>
    public bool Resumed { get; init; }

    /// <summary>Why the chain ends here; null if it may continue.</summary>
    public string? Gap { get; init; }

    /// <summary>In <see cref="StreamIndex"/>: how far the log of each database is stored.</summary>
    public StreamIndex? Index { get; init; }

    /// <summary>In the log of a database: its name.</summary>
    public string? Subject { get; init; }

    /// <summary>In the log of a database: when the first backup was completed that its chain continues; null until then.</summary>
    public DateTimeOffset? CoveredFrom { get; init; }

    /// <summary>In the log of a database: what its source needs to continue and to replay it.</summary>
    public JsonElement? Facts { get; init; }

    public required DateTimeOffset WrittenAt { get; init; }

    public required LeaseHolder By { get; init; }

    /// <summary>How long its changes are to be restorable.</summary>
    public required long KeepSeconds { get; init; }

    public long PlainSize { get; init; }

    /// <summary>Of the sealed data; null if there is none.</summary>
    public Digest? StoredDigest { get; init; }

    /// <summary>The recipients that changes were encrypted to, separated by spaces; null if the release did not record them.</summary>
    public string? SealedTo { get; init; }

    /// <summary>The first segment of the chain since <see cref="SealedTo"/> last changed; null if it never did.</summary>
    public long? SealedSince { get; init; }

    /// <summary>Of this line as it is stored.</summary>
    [JsonIgnore]
    public Digest OwnDigest { get; init; }

    /// <summary>Where the sealed data begins in the object.</summary>
    [JsonIgnore]
    public long DataOffset { get; init; }

    /// <summary>Whether the identity of one of these recipients opens it. True if that is not recorded.</summary>
    public bool IsSealedToAny(IEnumerable<string> recipients) =>
        SealedTo?.Split(' ').Intersect(recipients).Any() ?? true;

    /// <summary>Whether the chain up to here covers a time or an offset. Always false for "now".</summary>
    public bool Reaches(RestoreMoment moment) => Until >= moment.Time || To.Offset >= moment.Offset;
}
