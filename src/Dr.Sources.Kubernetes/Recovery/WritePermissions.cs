using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Checks that the account has the permissions for a restore, before anything is written.</summary>
internal sealed class WritePermissions(ApiClient client, ObjectsInventory inventory)
{
    private static readonly string[] s_verbs = ["create", "get", "list", "patch"];

    public async Task<IReadOnlyList<Finding>> RunAsync(
        TypeMatch types,
        ObjectsSourceFacts? facts,
        CancellationToken cancellationToken
    )
    {
        if (await client.MayAsync("*", "*", "*", null, cancellationToken) || facts is null)
        {
            return [];
        }

        var wanted = facts.Types.Select(type => types.For(type.ToResource())).OfType<ResourceType>().Distinct();
        var findings = new List<Finding>();
        foreach (var type in wanted)
        {
            var denied = new List<string>();
            foreach (var verb in s_verbs)
            {
                if (!await MayEverywhereAsync(verb, type, cancellationToken))
                {
                    denied.Add(verb);
                }
            }

            if (denied.Count > 0)
            {
                findings.Add(
                    new Finding(
                        Severity.Critical,
                        Codes.Objects.Forbidden,
                        type.Name,
                        $"the account of {inventory.Place} may not {string.Join(", ", denied)} {type.Name}",
                        "restore as cluster-admin, or grant the missing permissions; an account that writes roles needs every permission that they grant"
                    )
                );
            }
        }

        return findings;
    }

    // An account that restores single namespaces may have permissions only in those.
    private async Task<bool> MayEverywhereAsync(string verb, ResourceType type, CancellationToken cancellationToken)
    {
        if (await client.MayAsync(verb, type.Group, type.Plural, null, cancellationToken))
        {
            return true;
        }

        if (!type.IsNamespaced || inventory.Namespaces.Count == 0)
        {
            return false;
        }

        foreach (var space in inventory.Namespaces)
        {
            if (!await client.MayAsync(verb, type.Group, type.Plural, space, cancellationToken))
            {
                return false;
            }
        }

        return true;
    }
}
