using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Sources.Kubernetes.Secrets;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>Finds what the rollback of a part of a namespace leaves newer, and may no longer fit that part. Pure.</summary>
internal sealed class NewerNeighbours(Rollback request, ApplicationStates states)
{
    private readonly List<ServedObject> _others =
    [
        .. states.Listed.Where(item => item.Name.Namespace == request.Namespace && !states.Live.ContainsKey(item.Key)),
    ];

    private string Whole => $"`dr-restore rollback namespace/{request.Namespace}` sets all back";

    public IEnumerable<RestoreItem> Rows =>
        from live in _others
        where states.Outside.ContainsKey(live.Key)
        let reason = FindMismatch(live, states.Outside[live.Key].Content)
        where reason is not null
        select new RestoreItem(RestoreParts.Objects, live.Key).AtBest(ItemState.NotChecked, $"{reason}; {Whole}");

    public IEnumerable<Finding> Notices
    {
        get
        {
            var claims = _others.FindAll(item => item.Name.Type == ApiTypes.Claims).ConvertAll(item => item.Name.Name);
            if (request is { Claim: not null, WithFiles: true, Undoes: null } && claims.Count > 0)
            {
                yield return new(
                    Severity.Notice,
                    Codes.Volumes.Limit,
                    $"namespace/{request.Namespace}",
                    $"its other claims keep their present files, which may refer to discarded data: {string.Join(", ", claims.Take(FindingList.MaxPerCode))}",
                    $"check the application afterwards; {Whole}"
                );
            }
        }
    }

    private static List<string?> ImagesIn(JsonObject content) =>
        [
            .. PodSpecs
                .In(content)
                .SelectMany(pod => pod.Spec.ListAt("containers"))
                .Select(container => container.TextAt("image")),
        ];

    private string? FindMismatch(ServedObject live, JsonObject stored)
    {
        if (live.Name.Type == ApiTypes.Secrets)
        {
            return request.WithFiles && IsUsed(live.Name) && !JsonNode.DeepEquals(live.Content["data"], stored["data"])
                ? "it has changed since, and is not set back, so the restored data may have another password"
                : null;
        }

        // Another release has its own data.
        var isUpgraded =
            request is { Claim: not null, WithFiles: true }
            && live.Owners.Count == 0
            && !ImagesIn(live.Content).SequenceEqual(ImagesIn(stored));
        return isUpgraded ? "it has other images since, and is not set back, so it may expect a later schema" : null;
    }

    private bool IsUsed(ObjectName secret) =>
        states.Wanted.Values.Any(item =>
            PodSpecs.In(item.Content).Any()
            && SecretReferences.In(item.Name, item.Content).Any(reference => reference.Name == secret.Name)
        );
}
