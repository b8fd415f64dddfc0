using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>An object as a cluster serves it, or has served it.</summary>
internal sealed record ServedObject(ObjectName Name, JsonObject Content)
{
    /// <summary>The same in all versions of its type.</summary>
    public string Key => $"{Name}";

    public string Uid => Content.TextAt("metadata", "uid") ?? "";

    public IReadOnlyList<OwnerReference> Owners => OwnerReference.Of(Content);

    /// <summary>Whether it is a pod with which Dr reads or fills a volume.</summary>
    public bool IsHelper => Name.Type == ApiTypes.Pods && Name.Name.Split('-') is ["dr", "fill" or "read", _];

    /// <summary>Whether it comes and goes with pods or service accounts, although a backup has it.</summary>
    public bool IsRoutine =>
        IsHelper
        || Name.Type == ApiTypes.Leases
        || Owners.Any(owner => owner is { Group: "", Kind: "Pod" })
        || (Content.TextAt("type") == SecretWriter.TokenType && ClusterRecords.IsGeneratedToken(Name.Name));
}

/// <summary>Lists what users and operators keep in a running cluster, with its Secrets.</summary>
internal sealed class LiveContents(ApiClient client, TypeMatch types)
{
    private const int AtOnce = 8;

    private readonly ConcurrentDictionary<ResourceType, ClusterException> _unlisted = new();

    /// <summary>The types that the server has refused to list.</summary>
    public IReadOnlyDictionary<ResourceType, ClusterException> Unlisted => _unlisted;

    /// <summary>The objects in a namespace, without the cluster's own and the routine ones.</summary>
    public Task<List<ServedObject>> InAsync(string space, CancellationToken cancellationToken) =>
        InAsync(space, _ => true, cancellationToken);

    /// <summary>The same for some types.</summary>
    /// <param name="space">Null for the whole cluster.</param>
    public Task<List<ServedObject>> InAsync(
        string? space,
        Func<ResourceType, bool> isWanted,
        CancellationToken cancellationToken
    ) =>
        ReadAsync(
            types.Stored.Where(type => (type.IsNamespaced || space is null) && isWanted(type)),
            async (type, stop) => await new ObjectList(client, type, space).SelectAsync(content => content, stop),
            cancellationToken
        );

    /// <summary>The objects that the Helm releases of a namespace have outside it.</summary>
    public async Task<List<ServedObject>> OfReleasesAsync(string space, CancellationToken cancellationToken)
    {
        return await ReadAsync(types.Stored, ListAsync, cancellationToken);

        async Task<IEnumerable<JsonObject>> ListAsync(ResourceType type, CancellationToken stop)
        {
            var path = ApiPath.With(ApiPath.Of(type, null), ("labelSelector", "app.kubernetes.io/managed-by=Helm"));
            var request = ApiRequest.Get($"list {type}", path) with
            {
                Accept = $"{ApiRequest.MetadataList},{ApiRequest.Json}",
            };
            var listed = (await client.AskAsync(request, stop)).ListAt("items").OfType<JsonObject>();
            var names = listed
                .Where(item => HelmRecord.ReleaseOf(item)?.Split('/')[0] == space)
                .Select(item => ObjectName.Of(type, item));
            var found = new List<JsonObject?>();
            foreach (var name in names.Where(name => name.Namespace != space))
            {
                found.Add(await client.FindAsync(name, stop));
            }

            return found.OfType<JsonObject>();
        }
    }

    private async Task<List<ServedObject>> ReadAsync(
        IEnumerable<ResourceType> wanted,
        Func<ResourceType, CancellationToken, Task<IEnumerable<JsonObject>>> list,
        CancellationToken cancellationToken
    )
    {
        var found = new ConcurrentBag<ServedObject>();
        await Parallel.ForEachAsync(
            wanted,
            new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken },
            async (type, stop) =>
            {
                try
                {
                    foreach (var content in await list(type, stop))
                    {
                        // The items of a list do not have these.
                        content["apiVersion"] = type.ApiVersion;
                        content["kind"] = type.Kind;
                        found.Add(new(ObjectName.Of(type, content), content));
                    }
                }
                catch (ClusterException exception) when (Refusals.IsOfObject(exception))
                {
                    _unlisted[type] = exception;
                }
            }
        );

        var services = new ServicesWithSelector();
        foreach (var service in found.Where(item => item.Name.Type == ApiTypes.Services))
        {
            services.Note(service.Content);
        }

        var rules = new ObjectRules(services);
        return
        [
            .. found
                .Where(item => !item.IsRoutine && rules.Why(item.Name, item.Content) is null)
                .OrderBy(item => item.Key, StringComparer.Ordinal),
        ];
    }
}
