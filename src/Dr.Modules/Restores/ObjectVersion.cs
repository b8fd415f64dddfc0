using Dr.Infrastructure.KubernetesApi;

namespace Dr.Modules.Restores;

/// <summary>One value that etcd had for a Kubernetes object, and where the store has it.</summary>
/// <param name="Key">As <c>ls</c> prints it.</param>
/// <param name="After">The revision before the change that wrote it; null if it is in the snapshot of the point.</param>
public sealed record ObjectVersion(
    string ApiVersion,
    string Kind,
    string Plural,
    string? Namespace,
    string Name,
    string Key,
    RecoveryPointId Point,
    long? After
)
{
    public static ObjectVersion Of(ObjectName name, string key, RecoveryPointId point, long? after) =>
        new(name.Type.ApiVersion, name.Type.Kind, name.Type.Plural, name.Namespace, name.Name, key, point, after);

    /// <summary>The option of <c>restore</c> for a state that has this version.</summary>
    public string ToOption() => After is { } after ? $"--at-revision {after + 1}" : $"--from {Point}";

    public ObjectName ToName() =>
        new(
            new(ResourceType.GroupOf(ApiVersion), ApiVersion.Split('/')[^1], Kind, Plural, Namespace is not null),
            Namespace,
            Name
        );
}
