using System.Text.Json.Serialization;
using Dr.Recovery.Running;

namespace Dr.Recovery;

/// <summary>One line of a plan.</summary>
/// <param name="Id">Stable and unique in the plan: <c>etcd/restore@host-1</c>.</param>
/// <param name="Title">What it does, for display.</param>
/// <param name="Action">The name of the <see cref="IStepAction"/> that does it.</param>
/// <param name="After">Ids of the steps that must have ended before it begins.</param>
/// <param name="Undo">How to take it back by hand, one sentence.</param>
/// <param name="Host">Null if the step is not specific to a host.</param>
[method: JsonConstructor]
public sealed record RestoreStep(
    string Id,
    string Title,
    string Action,
    IReadOnlyList<string> After,
    string Undo,
    string? Host = null
)
{
    /// <summary>A step that its action does once in a plan.</summary>
    public RestoreStep(string action, string title, IReadOnlyList<string> after, string undo)
        : this(action, title, action, after, undo) { }

    /// <summary>Null if nothing says how long it will take.</summary>
    public double? EstimatedSeconds { get; init; }

    /// <summary>It stops the run until the user has run commands by hand.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsManual { get; init; }

    /// <summary>Known only while the plan is made; see <see cref="PlanBarrier.Apply"/>.</summary>
    [JsonIgnore]
    public IReadOnlyList<PlanBarrier> Needs { get; init; } = [];

    /// <inheritdoc cref="Needs"/>
    [JsonIgnore]
    public IReadOnlyList<PlanBarrier> HoldsUp { get; init; } = [];

    /// <summary>The first segment of its action.</summary>
    [JsonIgnore]
    public string Part => Action.Split('/')[0];

    public RestoreStep AfterBarriers(params IEnumerable<PlanBarrier> barriers) =>
        this with
        {
            Needs = [.. Needs, .. barriers],
        };

    public RestoreStep BeforeBarriers(params IEnumerable<PlanBarrier> barriers) =>
        this with
        {
            HoldsUp = [.. HoldsUp, .. barriers],
        };

    /// <summary>The id of the step that an action does on one host.</summary>
    public static string IdOn(string host, string action) => $"{action}@{host}";

    public static RestoreStep On(string host, string action, string title, IReadOnlyList<string> after, string undo) =>
        new(IdOn(host, action), title, action, after, undo, host);
}
