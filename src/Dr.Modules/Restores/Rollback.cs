using System.Text.Json.Serialization;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Modules.Restores;

/// <summary>The request to make a running application what it was. Each part that takes part reads it from the inventory.</summary>
/// <param name="Release">A Helm release of the namespace; null for the whole namespace, or for a claim.</param>
public sealed record Rollback(string Namespace, string? Release = null)
{
    /// <summary>Null unless the application is only this claim, the workloads that use it, and their other claims.</summary>
    public string? Claim { get; init; }

    [JsonIgnore]
    public bool IsOfNamespace => Release is null && Claim is null;

    /// <summary>The earlier rollback whose stored state is restored; null for the state of a point or a moment.</summary>
    public RunId? Undoes { get; init; }

    public bool WithFiles { get; init; } = true;

    /// <summary>Null unless the application keeps its objects, and gets only its files and the Secrets that belong to them.</summary>
    public DataRequest? Data { get; init; }

    /// <summary>The cluster of a run with <see cref="Data"/>, and of its undo. Null if it is the one that was backed up.</summary>
    public string? ClusterUid { get; init; }

    /// <summary>Continues the word "cannot".</summary>
    [JsonIgnore]
    public string Action => Data is null ? $"roll back {this}" : $"restore the data of {this}";

    /// <summary>The user has suspended the controllers whose state Dr cannot read.</summary>
    public bool AreControllersSuspended { get; init; }

    /// <summary>The options that lead to the same configuration and cluster, quoted for a shell.</summary>
    public IReadOnlyList<string> Options { get; init; } = [];

    /// <summary>The command that returns to the state before a run.</summary>
    public string UndoOf(RunId run) => CommandFor($"--from {run}");

    /// <param name="state">The options that name it.</param>
    public string CommandFor(string? state) => string.Join(' ', [$"dr-restore rollback {this} {state}", .. Options]);

    /// <summary>The command that gives its namespace only the data of a state.</summary>
    /// <param name="state">The options that name it; null for the newest.</param>
    public string DataCommandFor(string? state) => Command(Namespace, $"--data-only {state}".Trim(), Options);

    /// <summary>The command that restores a whole namespace.</summary>
    public static string Command(string space, string? state, IEnumerable<string> options) =>
        string.Join(' ', [$"dr-restore restore namespace/{space} {state}".Trim(), .. options]);

    public override string ToString() =>
        IsOfNamespace
            ? $"namespace/{Namespace}"
            : $"{(Claim is null ? $"release/{Release}" : $"pvc/{Claim}")} -n {Namespace}";
}

/// <summary>A claim with a volume that the restored state does not have. A rollback deletes it only if its files are stored.</summary>
/// <param name="Name">As <c>NAMESPACE/CLAIM</c>.</param>
public sealed record LaterClaim(string Name)
{
    /// <summary>Whether the plan stores its files. The part that restores files decides that.</summary>
    public bool IsStored { get; init; }
}

/// <summary>The facts of the step that stores the present files of a stopped application.</summary>
/// <param name="Volumes">By <c>NAMESPACE/CLAIM</c>: the PersistentVolume, all of whose files are in the store.</param>
public sealed record StoredClaims(IReadOnlyDictionary<string, string> Volumes)
{
    public const string Step = "volumes/store";

    /// <summary>Whether a step has started that waits for the present files to be stored, and so may have changed or deleted them.</summary>
    public static bool HasExchangeBegun(RestorePlan plan, IEnumerable<JournalEntry> journal) =>
        plan.Steps.Any(step => step.After.Contains(Step) && journal.Any(entry => entry.Step == step.Id));
}
