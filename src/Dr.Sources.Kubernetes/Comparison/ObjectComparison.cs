using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>
/// Compares an object in a cluster with the expected one, field by field. Pure. Only the differences in <see cref="Tolerances"/>
/// are tolerated.
/// </summary>
public static class ObjectComparison
{
    public static IReadOnlyList<Tolerance> Tolerated => Tolerances.All;

    /// <summary>Maps in which nothing may be added: their names, and pointers to some more.</summary>
    public static IEnumerable<string> ExactMaps => AddedFields.Exact;

    /// <summary>Labels and annotations that may be added; <c>*</c> stands for anything.</summary>
    public static IEnumerable<string> AddedKeys => KnownKeys.All;

    /// <summary>Like <see cref="Between"/>, for an object as it is served. That object is left unchanged.</summary>
    public static IReadOnlyList<FieldDifference> WithServed(ResourceType type, JsonObject wanted, JsonObject served)
    {
        var found = served.DeepClone().AsObject();
        Selection.Stripping.Strip(type, found);
        return Between(type, wanted, found);
    }

    /// <param name="type">The object's, as it was captured.</param>
    /// <param name="wanted">As it was written, without owners.</param>
    /// <param name="found">As the cluster has it now, stripped (<see cref="Selection.Stripping"/>).</param>
    /// <param name="schema">For a custom type, the <c>openAPIV3Schema</c> of its definition in the cluster; otherwise null.</param>
    /// <returns>Empty if the objects match.</returns>
    public static IReadOnlyList<FieldDifference> Between(
        ResourceType type,
        JsonObject wanted,
        JsonObject found,
        JsonNode? schema = null
    )
    {
        var walk = new FieldWalk(new AddedFields(type));
        var root = new ComparedPlace("", "", IsExact: false, schema);
        var isAggregated = wanted.ObjectAt("aggregationRule") is not null;
        walk.Members(wanted, found, root, key => key == "apiVersion" || (isAggregated && key == "rules"));
        return walk.Differences;
    }
}
