using Dr.Proofs;

namespace Dr.Sources.Volumes.Databases;

/// <summary>What an engine has found in a restored database.</summary>
/// <param name="Reason">Names nothing in the database, because a proof is not encrypted. Empty if it passed.</param>
/// <param name="Detail">The engine's own words; empty if there are none.</param>
internal sealed record EngineVerdict(SourceProofState State, string Reason, string Detail = "", string Hint = "")
{
    private const int MaxDetail = 400;

    public long? Tables { get; init; }

    /// <inheritdoc cref="CheckObstacle.IsWaiting"/>
    public bool IsWaiting { get; init; }

    public string Detail { get; } = Detail.Length > MaxDetail ? $"{Detail[..MaxDetail]}…" : Detail;

    public static EngineVerdict Passed { get; } = new(SourceProofState.Compared, "");

    /// <summary>For an engine whose data may all expire. Unlike the loss of all tables, that is never damage.</summary>
    public static EngineVerdict Empty { get; } = new(SourceProofState.Empty, "");

    /// <summary>For a server that has failed before it read any data.</summary>
    public static EngineVerdict NotRun(string detail) =>
        NotChecked(
            "this machine could not run its server",
            "see \"What the check needs\" in docs/reference/databases.md",
            detail
        );

    public static EngineVerdict NotChecked(string reason, string hint, string detail = "") =>
        new(SourceProofState.OnlyRead, reason, detail, hint);

    /// <summary>For a database whose check would miss some of its files.</summary>
    public static EngineVerdict Scattered(string detail) =>
        NotChecked(
            "it has files that Dr cannot put together here",
            "see \"What the check needs\" in docs/reference/databases.md",
            detail
        );

    /// <summary>Damage counts more than a gap.</summary>
    public static EngineVerdict Worst(IEnumerable<EngineVerdict> verdicts) =>
        verdicts.MaxBy(verdict => verdict.State) ?? Passed;
}
