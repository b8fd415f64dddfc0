using Dr.Errors;
using Dr.History.Browsing;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Topology;

namespace Dr.Restore.Commands;

/// <summary>With <c>--refill</c>, a storage class stands for the claims of that class that the target has.</summary>
internal static class ClassClaims
{
    /// <exception cref="DrException">The target has no claim of a class (<see cref="ErrorCode.Usage"/>), or cannot be read.</exception>
    public static async Task<IReadOnlyList<ItemPath>> ExpandAsync(
        IReadOnlyList<ItemPath> items,
        KubectlContext target,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        if (items.All(item => ClassOf(item) is null))
        {
            return items;
        }

        using var api = await ApiClient.ConnectAsync(
            new() { Kubeconfig = target.Kubeconfig, Context = target.Context },
            clock,
            cancellationToken
        );
        var claims = (await api.ListAsync(ApiTypes.Claims, claim => claim, cancellationToken))
            .Where(claim => claim.TextAt("spec", "volumeName") is not null || HeldClaims.IsHeld(claim))
            .ToLookup(PlannedClaim.ClassOf, claim => ObjectName.Of(ApiTypes.Claims, claim));
        return [.. items.SelectMany(item => ClassOf(item) is { } name ? Of(name) : [item])];

        IEnumerable<ItemPath> Of(string name) =>
            claims.Contains(name)
                ? claims[name]
                    .Select(claim => new ItemPath(
                        RestoreParts.Objects,
                        $"{claim.Type.Kind}/{claim.Namespace}/{claim.Name}"
                    ))
                : throw new DrException(
                    ErrorCode.Usage,
                    $"cannot refill the storage class {name}: the cluster has no bound claim of it",
                    "`kubectl get pvc -A` lists the claims with their classes; to restore deleted claims, name their namespace"
                );
    }

    private static string? ClassOf(ItemPath item) =>
        item.Part == RestoreParts.Objects
        && item.Name.Split('/') is [var type, var name]
        && type.Split('.')[0].ToUpperInvariant() is "STORAGECLASS" or "STORAGECLASSES" or "SC"
            ? name
            : null;
}
