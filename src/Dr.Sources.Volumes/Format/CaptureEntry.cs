using System.Globalization;
using Dr.Manifests;
using Dr.Stores;

namespace Dr.Sources.Volumes.Format;

/// <summary>What the key of a capture shows, so that a listing is enough to schedule, choose and expire captures. Pure.</summary>
/// <param name="Hash">The SHA-256 of the object, in hex.</param>
public sealed record CaptureEntry(
    string Namespace,
    RecoveryPointId Id,
    DateTimeOffset StartedAt,
    DateTimeOffset CompletedAt,
    CaptureKind Kind,
    string Hash
)
{
    private const string TimeFormat = "yyyyMMdd'T'HHmmssfff'Z'";
    private const string Suffix = ".jsonl";

    // A capture that is dated later than this must not count for all backups until its date.
    private static readonly TimeSpan s_clockStep = TimeSpan.FromHours(1);

    public Digest Digest => Digest.FromHash(Convert.FromHexString(Hash));

    /// <summary>Whether a point can take its result.</summary>
    public bool IsForPoints => Kind != CaptureKind.Logged;

    public bool IsScheduled => Kind is CaptureKind.Scheduled or CaptureKind.Logged;

    // "points" lets the released policy of the pruner, */points/*, apply.
    public static string PrefixIn(StoreLayout layout) => $"{layout.SharedPrefix(VolumesFacts.Source)}captures/points/";

    /// <returns>Null for any other key.</returns>
    public static CaptureEntry? Parse(StoreLayout layout, ObjectKey key)
    {
        var text = $"{key}";
        if (
            !text.EndsWith(Suffix, StringComparison.Ordinal)
            || text[..^Suffix.Length].Split('/') is not [.., var space, var name]
            || name.Split('_') is not [var id, var start, var end, var word, { Length: 64 } hash]
        )
        {
            return null;
        }

        var entry =
            RecoveryPointId.TryParse(id, out var parsed)
            && ParseTime(start) is { } startedAt
            && ParseTime(end) is { } completedAt
            && Enum.TryParse<CaptureKind>(word, ignoreCase: true, out var kind)
            && hash.All(char.IsAsciiHexDigitLower)
                ? new CaptureEntry(space, parsed, startedAt, completedAt, kind, hash)
                : null;
        return entry?.KeyIn(layout) == key ? entry : null;
    }

    /// <summary>A time with the precision of a key.</summary>
    public static DateTimeOffset Truncate(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds());

    public ObjectKey KeyIn(StoreLayout layout) =>
        ObjectKey.Parse(
            $"{PrefixIn(layout)}{Namespace}/{Id}_{Text(StartedAt)}_{Text(CompletedAt)}_{Kind.Word()}_{Hash}{Suffix}"
        );

    /// <param name="facts">Those of the point.</param>
    public bool IsAfter(RecoveryPoint point, VolumesFacts facts) =>
        facts.Captures?.Ids.TryGetValue(Namespace, out var own) == true ? Id > own : CompletedAt > point.StartedAt;

    /// <summary>Whether it counts for a backup that was due at that time.</summary>
    public bool IsSince(DateTimeOffset since, DateTimeOffset now) =>
        StartedAt >= Truncate(since) && StartedAt <= now + s_clockStep;

    private static string Text(DateTimeOffset time) =>
        time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);

    private static DateTimeOffset? ParseTime(string text) =>
        DateTimeOffset.TryParseExact(
            text,
            TimeFormat,
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal,
            out var time
        )
            ? time
            : null;
}
