using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Secrets;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Reports missing Secrets and the objects that need them. Requests only metadata, never values.</summary>
internal sealed class SecretCheck(ApiClient client, ObjectsInventory inventory)
{
    private const string MetadataAlone = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1";

    // A list costs the server about as much as this many single requests.
    private const int FewSecrets = 20;
    private const int MaxConsumers = 5;
    private const int AtOnce = 16;

    public async Task<IReadOnlyList<Finding>> RunAsync(
        IReadOnlyList<SecretNeed> needs,
        CancellationToken cancellationToken
    )
    {
        var known = needs.Count > FewSecrets ? await NamesAsync(cancellationToken) : null;
        var findings = new Finding?[needs.Count];
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken };
        await Parallel.ForAsync(
            0,
            needs.Count,
            options,
            async (number, token) =>
            {
                var isThere = await IsThereAsync(needs[number], known, token);
                findings[number] = isThere == true ? null : Missing(needs[number], isThere is null);
            }
        );
        return [.. findings.OfType<Finding>()];
    }

    /// <summary>Namespaces and names of all Secrets; null if the account or the server does not allow this list.</summary>
    private async Task<IReadOnlySet<(string, string)>?> NamesAsync(CancellationToken cancellationToken)
    {
        try
        {
            var list = new ObjectList(client, ApiTypes.Secrets, accept: ApiRequest.MetadataList);
            var names = await list.SelectAsync(
                secret => ((string?)secret["metadata"]?["namespace"] ?? "", (string?)secret["metadata"]?["name"] ?? ""),
                cancellationToken
            );
            return names.ToHashSet();
        }
        catch (ClusterException e) when (e.Kind is ClusterErrorKind.Forbidden or ClusterErrorKind.Unsupported)
        {
            return null;
        }
    }

    /// <summary>Null if it cannot be determined.</summary>
    private async Task<bool?> IsThereAsync(
        SecretNeed need,
        IReadOnlySet<(string, string)>? known,
        CancellationToken cancellationToken
    )
    {
        if (need.Namespace is null || need.Name.Contains('$', StringComparison.Ordinal))
        {
            return null;
        }

        if (known is not null)
        {
            return known.Contains((need.Namespace, need.Name));
        }

        var path = ApiPath.Of(new ObjectName(ApiTypes.Secrets, need.Namespace, need.Name));
        var request = ApiRequest.Get("ask for the metadata of a Secret", path) with
        {
            Accept = MetadataAlone,
            MayBeMissing = true,
        };
        try
        {
            await client.AnswerAsync(request, cancellationToken);
            return true;
        }
        catch (ClusterException e) when (e.Kind == ClusterErrorKind.NotFound)
        {
            return false;
        }
        // An account without access to Secrets is fine. A server too old for metadata-only requests is not asked for the full Secret.
        catch (ClusterException e) when (e.Kind is ClusterErrorKind.Forbidden or ClusterErrorKind.Unsupported)
        {
            return null;
        }
    }

    private Finding Missing(SecretNeed need, bool isUnknown)
    {
        var consumers = string.Join(", ", need.Consumers.Take(MaxConsumers));
        var more = need.Consumers.Count > MaxConsumers ? $" and {need.Consumers.Count - MaxConsumers} more" : "";
        var keys = need.Keys.Count > 0 ? $" (keys {string.Join(", ", need.Keys)})" : "";
        return new Finding(
            need.IsOptional || need.IsGuessed || isUnknown ? Severity.Notice : Severity.Warning,
            isUnknown ? Codes.Objects.SecretUnknown : Codes.Objects.SecretMissing,
            $"{need.Namespace ?? "?"}/{need.Name}",
            $"{(isUnknown ? "may be missing" : "is missing")}{keys}; needed by {consumers}{more}",
            $"{inventory.Hint("run again with --with-secrets", $"if `dr-restore history Secret/{need.Namespace}/{need.Name}` knows it, restore it by that name")}, or restore it from where you keep Secrets; the workloads that need it then start"
        );
    }
}
