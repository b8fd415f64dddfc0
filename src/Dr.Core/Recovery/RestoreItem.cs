using System.Text.Json.Serialization;

namespace Dr.Recovery;

/// <summary>One thing that a restore was asked for. In a plan it has the best state that it can reach; in a report, the state that it has.</summary>
/// <param name="Name">Unique in its part: a schema, a table, a volume, or the name of the part.</param>
public sealed record RestoreItem(string Part, string Name, ItemState State = ItemState.Reached)
{
    /// <summary>The time of its data; null for a file, and for settings and services.</summary>
    public DateTimeOffset? Moment { get; init; }

    /// <summary>Why it is not reached, or why it is kept.</summary>
    public string? Reason { get; init; }

    /// <summary>The request was to try it without writing anything.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDryRun { get; init; }

    /// <summary>Its data has survived in the target, and the request was to leave such data as it is. Nothing of the point is written.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsKept { get; init; }

    /// <summary>A log of its own takes it to its moment, so the moment of its part does not apply.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasOwnLog { get; init; }

    public static RestoreItem Kept(string part, string name, string reason) =>
        new(part, name) { IsKept = true, Reason = reason };

    /// <summary>This item with the worse of two states.</summary>
    public RestoreItem AtBest(ItemState state, string? reason) =>
        state > State ? this with { State = state, Reason = reason, IsKept = false } : this;

    /// <summary>This item, or a copy that is not restored if the condition is false.</summary>
    public RestoreItem Require(bool condition, string reason) =>
        condition ? this : AtBest(ItemState.NotRestored, reason);

    public override string ToString() => Part == Name ? Part : $"{Part}:{Name}";
}

/// <summary>From best to worst.</summary>
public enum ItemState
{
    /// <summary>Restored as requested, and checked; or kept as requested.</summary>
    Reached,

    /// <summary>Restored and checked, but to an earlier moment.</summary>
    Older,

    /// <summary>Written, but not known to be complete or to work.</summary>
    NotChecked,

    /// <summary>Missing, wholly or in part.</summary>
    NotRestored,
}
