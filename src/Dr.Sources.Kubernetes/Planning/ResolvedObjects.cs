using System.Text.Json.Serialization;
using Dr.Findings;
using Dr.Modules.Restores;

namespace Dr.Sources.Kubernetes.Planning;

/// <summary>A request of <c>restore</c>, resolved into the objects that etcd has stored, each with its own version. Holds no values.</summary>
public sealed record ResolvedObjects(IReadOnlyList<ResolvedObject> Objects)
{
    /// <summary>The objects in the scope of the request that it does not restore.</summary>
    public IReadOnlyList<LostObject> Losses { get; init; } = [];

    /// <summary>Why Secrets in the scope cannot be read; null if all can.</summary>
    public Obstacle? SecretsObstacle { get; init; }

    /// <summary>Why the decoded objects may differ from the stored ones.</summary>
    public IReadOnlyList<Finding> Findings { get; init; } = [];

    /// <summary>For a rollback: those since the point. Known only while the plan is made.</summary>
    [JsonIgnore]
    public IReadOnlyList<ImageChange>? ImageChanges { get; init; }

    /// <summary>For a rollback: what the pods of its namespace have run. Otherwise null.</summary>
    public IReadOnlyList<ImageRun>? Images { get; init; }

    /// <summary>The file in which a rollback has saved the objects; null if they are read from the store.</summary>
    public string? SavedIn { get; init; }

    /// <summary>Whether the objects of aggregated APIs are left alone.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ExcludesExport { get; init; }
}

/// <summary>A workload, or the users of a claim, got other container images.</summary>
/// <param name="IsRestored">Whether the restored state has the change.</param>
/// <param name="Before">Null if the earlier images are unknown, and may be the same.</param>
public sealed record ImageChange(string Subject, DateTimeOffset Time, bool IsRestored, string? Before, string After);

public sealed record Obstacle(string Message, string Hint);

public sealed record ResolvedObject(ObjectVersion Version, ObjectRole Role)
{
    /// <summary>For a claim that is <see cref="ObjectRole.Needed"/>: the PersistentVolume that it had. Otherwise null.</summary>
    public string? Volume { get; init; }

    /// <summary>For <see cref="ObjectRole.Needed"/>: the earlier entries that need it, by their keys.</summary>
    public IReadOnlyList<string>? NeededBy { get; init; }
}

/// <summary>Why an object is among the resolved ones.</summary>
public enum ObjectRole
{
    /// <summary>The selection covers it.</summary>
    Selected,

    /// <summary>It is outside the selection, and was deleted with it or has lost its owner.</summary>
    Related,

    /// <summary>It is outside the selection, and is restored only if it is missing together with an object that needs it.</summary>
    Needed,

    /// <summary>A namespace, definition, volume or Secret that is used as with any selection.</summary>
    Context,
}

/// <param name="Name">As <c>restore</c> takes it.</param>
public sealed record LostObject(ObjectVersion Version, string Name, LossKind Kind, string Reason);

public enum LossKind
{
    /// <summary>It was deleted at about the time of the restored state, or later.</summary>
    Missing,

    /// <summary>It stays deleted, and nothing suggests that it is wanted.</summary>
    Unwanted,

    /// <summary>It is selected, and cannot be decoded.</summary>
    Unreadable,

    /// <summary>The mistake has created or changed it, and it stays so.</summary>
    Changed,

    /// <summary>It was created or changed at about the same time, perhaps by another command.</summary>
    Concurrent,
}
