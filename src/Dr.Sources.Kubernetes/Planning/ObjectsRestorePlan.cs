using System.Text.Json.Serialization;
using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery;

namespace Dr.Sources.Kubernetes.Planning;

/// <summary>The plan for restoring a cluster's objects, decided once.</summary>
/// <param name="Target">The cluster as it was when the plan was made.</param>
public sealed record ObjectsRestorePlan(ObjectsSourceFacts Source, ObjectsTargetFacts Target)
{
    /// <summary>Null if all objects are restored as they are.</summary>
    public SelectionPlan? Selection { get; init; }
}

/// <summary>What a selection covers, and what of it must be changed for the target. Objects have their names in the target.</summary>
/// <param name="Objects">How many are selected, without Secrets.</param>
public sealed record SelectionPlan(int Objects)
{
    /// <summary>How many Secrets are selected.</summary>
    public int Secrets { get; init; }

    public IReadOnlyList<string> SecretNamespaces { get; init; } = [];

    /// <summary>Why the selected Secrets are not restored; null if they are.</summary>
    public string? SecretsObstacle { get; init; }

    /// <summary>The entries that select nothing.</summary>
    public IReadOnlyList<string> Unmatched { get; init; } = [];

    /// <summary>The objects that the target lacks; null if it was not asked.</summary>
    public IReadOnlyList<string>? Missing { get; init; }

    /// <summary>The missing objects that are restored although the selection does not cover them.</summary>
    public IReadOnlyList<string> Added { get; init; } = [];

    /// <summary>A row for each selected object of the target that the named state does not have, and for each claim that is left out.</summary>
    public IReadOnlyList<RestoreItem>? Later { get; init; }

    /// <summary>Whether a resolved request also takes objects of aggregated APIs from the export.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasExported { get; init; }

    /// <summary>Controllers that may change the objects during the restore.</summary>
    public IReadOnlyList<Reconciler> Reconcilers { get; init; } = [];

    /// <summary>Namespaces and definitions that are not selected, and that the target has.</summary>
    public IReadOnlyList<string> PresentDependencies { get; init; } = [];

    /// <summary>Selected objects that a rollback leaves as they are; null for a restore.</summary>
    public IReadOnlyList<string>? Untouched { get; init; }

    /// <summary>Copies that would take traffic from their originals, and are left out.</summary>
    public IReadOnlyList<string> Colliding { get; init; } = [];

    /// <summary>Workloads of a clone that are written without running, because they could change data outside it.</summary>
    public IReadOnlyList<string> Stopped { get; init; } = [];

    /// <summary>Services that get another cluster IP.</summary>
    public IReadOnlyList<string> NewClusterIPs { get; init; } = [];

    /// <summary>Services that get other node ports.</summary>
    public IReadOnlyList<string> NewNodePorts { get; init; } = [];

    /// <summary>Copies of Services whose external addresses stay with their originals.</summary>
    public IReadOnlyList<string> NoExternalAddress { get; init; } = [];

    /// <param name="name">Of a selected object.</param>
    internal bool Writes(ObjectName name, ObjectsInventory inventory) =>
        !Colliding.Contains($"{name}")
        && (inventory.Existing != ExistingMode.Keep || Missing?.Contains($"{name}") != false);
}

/// <param name="Objects">How many of the restored objects it manages.</param>
/// <param name="Suspend">How to stop it.</param>
public sealed record Reconciler(string Name, int Objects, string Suspend);

/// <summary>What is known about the captured objects before any is read.</summary>
/// <param name="Server">The version of the captured API server; null if a file does not record it.</param>
/// <param name="CapturedAt">When the capture started; null for a plain file.</param>
public sealed record ObjectsSourceFacts(
    long Objects,
    IReadOnlyList<SourceType> Types,
    string? Server = null,
    DateTimeOffset? CapturedAt = null
);

/// <summary>One type of captured objects.</summary>
/// <param name="Type"><c>deployments.apps</c></param>
/// <param name="ApiVersion"><c>apps/v1</c></param>
/// <param name="Kind"><c>Deployment</c></param>
public sealed record SourceType(string Type, string ApiVersion, string Kind, bool IsNamespaced, long Objects)
{
    /// <summary>The type as the captured cluster's API discovery reported it.</summary>
    public ResourceType ToResource() =>
        new(
            ResourceType.GroupOf(ApiVersion),
            ApiVersion[(ApiVersion.IndexOf('/', StringComparison.Ordinal) + 1)..],
            Kind,
            Type.Split('.')[0],
            IsNamespaced
        );
}

/// <summary>The cluster to restore into.</summary>
/// <param name="Version">For example <c>v1.20.2</c>.</param>
public sealed record ObjectsTargetFacts(string Server, string Version);
