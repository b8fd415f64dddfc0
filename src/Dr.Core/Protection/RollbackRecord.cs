using System.Text.Json.Serialization;
using Dr.Findings;
using Dr.Recovery;

namespace Dr.Protection;

/// <summary>What <c>status</c>, <c>history</c> and the pages show of a rollback. It has only names and times. Pure.</summary>
/// <param name="Application">Its namespace.</param>
/// <param name="What">As the command names it.</param>
/// <param name="Undo">The command that returns to the state before it.</param>
public sealed record RollbackRecord(RunId Run, ClusterName Cluster, string Application, string What, string Undo)
{
    // Until then, the user may still assume that it has happened.
    private static readonly TimeSpan s_shownIfHarmless = TimeSpan.FromDays(1);

    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>When a step last started or ended.</summary>
    public required DateTimeOffset ActiveAt { get; init; }

    /// <summary>The moment or the point that it restores.</summary>
    public required string To { get; init; }

    /// <summary>The command that continues it.</summary>
    public required string Resume { get; init; }

    /// <summary>Null unless it is the undo of that run.</summary>
    public RunId? Undoes { get; init; }

    /// <summary>Null unless an undo has finished.</summary>
    public RunId? UndoneBy { get; init; }

    /// <summary>It is a <c>restore --data-only</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOfData { get; init; }

    public RollbackState State { get; init; }

    /// <summary>It undoes a run that has not finished, so the application may have been down from its start.</summary>
    public bool FollowsStop { get; init; }

    /// <summary>When it has changed objects: one period for each of its processes that came so far.</summary>
    public IReadOnlyList<RollbackPeriod> Changes { get; init; } = [];

    /// <summary>More than one process has worked on it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsResumed { get; init; }

    /// <summary>How long it took, until its workloads were ready. Null unless it has finished without an interruption.</summary>
    [JsonIgnore]
    public TimeSpan? Duration =>
        this is { State: RollbackState.Finished, IsResumed: false, Changes.Count: 1 } ? ActiveAt - StartedAt : null;

    [JsonIgnore]
    public bool HasStopped => Changes.Count > 0;

    [JsonIgnore]
    public bool CanBeUndone => HasStopped && !FollowsStop && UndoneBy is null;

    /// <summary>For example <c>rollback RUN of namespace/shop to TIME</c>.</summary>
    public string Name =>
        Undoes is { } run ? $"undo {Run} of the rollback {run} of {What}"
        : IsOfData ? $"restore {Run} of the data of {What} to {To}"
        : $"rollback {Run} of {What} to {To}";

    /// <summary>The warnings about those that have not finished, and that no later run has replaced.</summary>
    public static IEnumerable<Finding> Warnings(IReadOnlyList<RollbackRecord> all, DateTimeOffset now) =>
        from record in all
        where record is { State: RollbackState.Killed or RollbackState.Failed, UndoneBy: null }
        where
            record.HasStopped
            || record.FollowsStop
            || (record.State == RollbackState.Killed && now - record.ActiveAt < s_shownIfHarmless)
        where !all.Any(other => other.Undoes == record.Run || record.IsReplacedBy(other))
        select new Finding(
            Severity.Warning,
            Codes.Run.Interrupted,
            $"{ClaimName.AllOf(record.Application)}",
            $"the {record.Name} {record.DescribeState()}",
            record.FollowsStop ? $"finish it with `{record.Resume}`"
                : record.HasStopped
                    ? $"finish it with `{record.Resume}`, or undo it with `{record.Undo}`; if you have repaired the application by other means, delete runs/{record.Run} in the state directory"
                : $"continue it with `{record.Resume}`, or start it again"
        );

    /// <summary>With what the other runs add to it.</summary>
    public RollbackRecord Among(IReadOnlyList<RollbackRecord> all) =>
        this with
        {
            UndoneBy = all.FirstOrDefault(other => other.Undoes == Run && other.State == RollbackState.Finished)?.Run,
            FollowsStop = all.Any(other =>
                other.Run == Undoes && other is { HasStopped: true, State: not RollbackState.Finished }
            ),
        };

    public string DescribeState()
    {
        var end = State == RollbackState.Killed ? "was killed" : "has failed";
        return this switch
        {
            { UndoneBy: { } undo } => $"is undone by {undo}",
            { State: RollbackState.Running } => "is running",
            { State: RollbackState.Finished } => "has finished",
            { HasStopped: true } or { FollowsStop: true } => $"{end} at {ActiveAt:u}, and the application may be DOWN",
            _ => $"{end} at {ActiveAt:u}, before it changed the application",
        };
    }

    /// <summary>One line, with the command that undoes it.</summary>
    public string Describe() => $"{Name} {DescribeState()}{(CanBeUndone ? $"; to undo it: {Undo}" : "")}";

    private bool IsReplacedBy(RollbackRecord other) =>
        other.State == RollbackState.Finished
        && other.StartedAt > ActiveAt
        && (other.What == What || other.What == $"namespace/{Application}");
}

public sealed record RollbackPeriod(DateTimeOffset From, DateTimeOffset Until);

public enum RollbackState
{
    Running,
    Finished,
    Failed,

    /// <summary>Its record says that it runs, and no process does.</summary>
    Killed,
}
