using System.Text.Json.Serialization;
using Dr.Findings;

namespace Dr.Segments;

/// <summary>
/// The end of each database's log. One segment in each interval has it for all databases, so an idle database needs no segment of its
/// own. Only the newest index is ever read, because the next segment of a log covers the time in which it was idle.
/// </summary>
/// <param name="EverySeconds">The interval.</param>
public sealed record StreamIndex(double EverySeconds, IReadOnlyList<StreamEnd> Streams)
{
    /// <summary>The name under which it is stored beside the logs of the sources.</summary>
    public const string Source = "databases";

    /// <summary>It has no changes, so it continues any point.</summary>
    public static LogPosition Position { get; } = new(Source, 0);

    /// <returns>Null if the store has none.</returns>
    public static async Task<SegmentHeader?> ReadAsync(SegmentReader segments, CancellationToken cancellationToken) =>
        (
            await segments.NewestAsync(await segments.OutlineAsync(Source, cancellationToken), cancellationToken)
        ).GetValueOrDefault(Source);

    /// <inheritdoc cref="StreamEnd.FindingsAt"/>
    public IEnumerable<Finding> FindingsAt(DateTimeOffset now, TimeSpan toleratedLag) =>
        Streams.SelectMany(end => end.FindingsAt(now, toleratedLag));

    public StreamEnd? Find(string stream) => Streams.FirstOrDefault(end => end.Stream == stream);
}

/// <param name="Subject">The name of the database.</param>
/// <param name="Until">Its chain has every transaction that was committed by this time. Without a chain: when it was found.</param>
public sealed record StreamEnd(string Subject, DateTimeOffset Until)
{
    /// <summary>How long a gap is reported.</summary>
    public static readonly TimeSpan GapMemory = TimeSpan.FromHours(1);

    /// <summary>Null, like <see cref="Chain"/>, if nothing is stored.</summary>
    public string? Stream { get; init; }

    public RecoveryPointId? Chain { get; init; }

    /// <summary>Of the last segment.</summary>
    public long Number { get; init; }

    /// <inheritdoc cref="SegmentHeader.CoveredFrom"/>
    public DateTimeOffset? CoveredFrom { get; init; }

    /// <summary>Its log is stored up to the end of its server, and no pod runs it now.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStopped { get; init; }

    /// <summary>Why it is not followed now; null if nothing is known to be wrong.</summary>
    public string? Problem { get; init; }

    /// <summary>Null unless a chain has ended recently.</summary>
    public StreamGap? Gap { get; init; }

    /// <param name="now">The time of the index. If that itself is late, it has a finding of its own.</param>
    public IEnumerable<Finding> FindingsAt(DateTimeOffset now, TimeSpan toleratedLag)
    {
        if (Gap is { } gap && now - gap.NoticedAt < GapMemory)
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Continuous.Gap,
                Subject,
                $"{Subject} cannot be restored to moments between {RestoreMoment.Text(gap.Since)} and {(CoveredFrom > gap.Since ? RestoreMoment.Text(CoveredFrom.Value) : "its next backup")}: {gap.Reason}",
                "Dr takes a backup after each gap; `dr-restore list` shows what is covered"
            );
        }

        var since = CoveredFrom is null ? Chain?.Time ?? Until : Until;
        if (!IsStopped && now - since > toleratedLag)
        {
            var cause =
                Problem
                ?? (
                    CoveredFrom is null
                        ? "its log needs a new backup of its namespace"
                        : "its log grows faster than it is stored"
                );
            yield return new Finding(
                Severity.Warning,
                Codes.Continuous.Lag,
                Subject,
                $"no change of {Subject} since {RestoreMoment.Text(since)} can be restored: {cause}",
                "check that its pod runs, then run `dr-service check`"
            );
        }
    }
}

public sealed record StreamGap(DateTimeOffset Since, DateTimeOffset NoticedAt, string Reason);
