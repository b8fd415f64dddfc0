using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Comparison;

namespace Dr.Sources.Kubernetes.Naming;

/// <summary>The names in the backups. They decide what a word without a type means, such as <c>shop</c> in <c>shop/data</c>.</summary>
/// <param name="claims">Each as <c>NAMESPACE/CLAIM</c>.</param>
public sealed class StoredNames(IEnumerable<string> claims, IEnumerable<ResourceType> types)
{
    /// <summary>For a command that must not depend on them.</summary>
    public static StoredNames None { get; } = new([], []);

    /// <summary>Whether the name starts with a stored claim.</summary>
    public bool HasClaim(string name) => claims.Contains($"{ClaimName.Of(name)}");

    /// <summary>Whether the namespace has a stored claim.</summary>
    public bool HasNamespace(string space) => claims.Any(claim => ClaimName.Of(claim).Namespace == space);

    /// <summary>Whether any namespace has a stored claim of this name.</summary>
    public bool HasClaimNamed(string name) => claims.Any(claim => ClaimName.Of(claim).Name == name);

    public bool HasType(string word) => types.Append(ApiTypes.Secrets).Any(type => KubectlNames.Is(type, word));
}
