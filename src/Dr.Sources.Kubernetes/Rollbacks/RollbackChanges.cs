using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>What a rollback does besides writing the stored objects. It is in the plan, and is determined again before the stop.</summary>
internal sealed record RollbackChanges
{
    /// <summary>The workloads that are scaled to 0 or suspended.</summary>
    public required IReadOnlyList<LiveObject> Stopped { get; init; }

    /// <summary>The objects that were created after the restored state.</summary>
    public required IReadOnlyList<LiveObject> Removed { get; init; }

    /// <summary>Those that cannot be changed, and are deleted and created again.</summary>
    public required IReadOnlyList<LiveObject> Recreated { get; init; }

    /// <summary>Those that the garbage collector would delete with their owners.</summary>
    public required IReadOnlyList<LiveObject> Dependents { get; init; }

    /// <summary>The objects that may have pods, as <c>Kind/namespace/name</c>.</summary>
    public required IReadOnlyList<string> PodOwners { get; init; }

    /// <summary>A row for each object that is left as it is.</summary>
    public required IReadOnlyList<RestoreItem> Left { get; init; }

    /// <summary>Rows for what the user must still do.</summary>
    public required IReadOnlyList<RestoreItem> Doubts { get; init; }

    /// <summary>What its pods run before the stop.</summary>
    public IReadOnlyList<ImageRun> Running { get; init; } = [];

    /// <summary>Those of them whose image name the restored objects also have.</summary>
    public IReadOnlyList<ImageRun> RunningAgain { get; init; } = [];

    [JsonIgnore]
    public IEnumerable<LiveObject> Deleted => Removed.Concat(Recreated);

    public static RollbackChanges Of(RestorePlan plan) => plan.Required<RollbackChanges>(SavedObjects.Part);

    public static RollbackChanges Of(StepContext context) => context.Facts<RollbackChanges>(RollbackSteps.Save);

    public RestorePlan AddTo(RestorePlan plan)
    {
        var copy = plan with { };
        copy.SetSection(SavedObjects.Part, this);
        return copy;
    }
}

/// <summary>One object of the cluster. Another one of the same name has another uid.</summary>
internal sealed record LiveObject(
    string ApiVersion,
    string Kind,
    string Plural,
    string Name,
    string Uid,
    string? Namespace = null
)
{
    public static LiveObject Of(ServedObject item) =>
        new(
            item.Name.Type.ApiVersion,
            item.Name.Type.Kind,
            item.Name.Type.Plural,
            item.Name.Name,
            item.Uid,
            item.Name.Namespace
        );

    public ObjectName ToName() =>
        new(
            new(ResourceType.GroupOf(ApiVersion), ApiVersion.Split('/')[^1], Kind, Plural, Namespace is not null),
            Namespace,
            Name
        );

    /// <returns>Null if it is gone.</returns>
    public async Task<JsonObject?> FindAsync(ApiClient client, CancellationToken cancellationToken) =>
        await client.FindAsync(ToName(), cancellationToken) is { } found && found.TextAt("metadata", "uid") == Uid
            ? found
            : null;

    /// <summary>Deletes it gracefully, with its dependents.</summary>
    public async Task DeleteAsync(ApiClient client, ApiWrite how, CancellationToken cancellationToken)
    {
        string[] dryRun = how.DryRun ? ["All"] : [];
        var options = new
        {
            PropagationPolicy = "Background",
            Preconditions = new { Uid },
            DryRun = dryRun,
        };
        var request = new ApiRequest($"delete {this}", HttpMethod.Delete, ApiPath.Of(ToName()))
        {
            Body = DrJson.ToBytes(options),
            Existing = how.Existing,
            MayBeMissing = true,
        };
        try
        {
            await client.AnswerAsync(request, cancellationToken);
        }
        catch (ClusterException exception)
            when (exception.Kind is ClusterErrorKind.NotFound or ClusterErrorKind.Conflict)
        {
            // why: it is gone, and another object may have its name
        }
    }

    public override string ToString() => $"{ToName()}";
}
