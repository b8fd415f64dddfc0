using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Twins;

/// <summary>Writes what the operator of the custom type would. It acts only when called, so it never repairs a mistake.</summary>
internal sealed class BasketOperator(ApiServer server, string space)
{
    private const string FieldManager = "basket-operator";
    private static readonly string[] s_baskets = ["red-basket", "blue-basket"];

    /// <summary>Whether an argument of <c>kubectl delete</c> names an object that a Basket owns, or its type.</summary>
    public static bool SelectsOwned(string argument) =>
        argument.Split(',').Any(type => type is "secrets" or "configmaps")
        || s_baskets.Any(name => argument.Contains($"/{name}-", StringComparison.Ordinal));

    /// <summary>Gives each Basket a Secret, a ConfigMap and a status field that no upgrade writes again.</summary>
    public async Task CreateAsync()
    {
        foreach (var name in s_baskets)
        {
            var basket = (await server.FindAsync(ResourceType.In(space, "Basket"), name))!;
            await CreateOwnedAsync(basket, "Secret", $"{name}-key", "stringData");
            await CreateOwnedAsync(basket, "ConfigMap", $"{name}-contents", "data");
            await server.PatchAsync(
                $"{basket.Path}/status",
                FieldManager,
                $$$"""{"status": {"order": "{{{name}}}-1"}}"""
            );
        }
    }

    public async Task ReconcileAsync(int version)
    {
        foreach (var name in s_baskets)
        {
            var (basket, secret) = (ResourceType.In(space, "Basket"), ResourceType.In(space, "Secret"));
            await server.PatchAsync(
                $"{secret.Collection}/{name}-key",
                FieldManager,
                $$$"""{"stringData": {"rotated": "key-{{{version}}}"}}"""
            );
            await server.PatchAsync(
                $"{basket.Collection}/{name}/status",
                FieldManager,
                $$$"""{"status": {"packed": {{{version}}}}}"""
            );
        }
    }

    private Task CreateOwnedAsync(ClusterObject basket, string kind, string name, string field) =>
        server.PostAsync(
            ResourceType.In(space, kind).Collection,
            FieldManager,
            $$"""
            {
              "metadata": {
                "name": "{{name}}",
                "ownerReferences": [{"apiVersion": "{{space}}.example/v1", "kind": "Basket", "name": "{{basket.Name}}",
                  "uid": "{{basket.Uid}}", "controller": true, "blockOwnerDeletion": true}]
              },
              "{{field}}": {"issued": "once-for-{{name}}"}
            }
            """
        );
}
