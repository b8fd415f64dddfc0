using System.Collections.Concurrent;
using System.Text.Json.Nodes;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>
/// Discovers all types that a server serves. An unavailable or stale group is an error that names it, because its objects would
/// otherwise be silently missing.
/// </summary>
/// <param name="mayLack">Allows aggregated APIs to be missing while their server is down. <see cref="Lacking"/> names them.</param>
public sealed class Discovery(ApiClient client, bool mayLack = false)
{
    private const int AtOnce = 8;
    private readonly ConcurrentDictionary<string, bool> _lacking = new(StringComparer.Ordinal);

    /// <summary>The aggregated APIs that were down, as <c>group/version</c>.</summary>
    public IReadOnlyList<string> Lacking => [.. _lacking.Keys.Order(StringComparer.Ordinal)];

    /// <exception cref="ClusterException"><see cref="ClusterErrorKind.Unavailable"/> if groups are down; the message names each.</exception>
    public async Task<DiscoveredTypes> ReadAsync(CancellationToken cancellationToken) =>
        await TryReadAsync(isLast: false, cancellationToken)
        // A custom type deleted between two requests is listed in the first response but missing from the second.
        ?? (await TryReadAsync(isLast: true, cancellationToken))!;

    /// <summary>Whether the server serves a type at this version now, regardless of earlier discovery.</summary>
    public async Task<bool> IsServedAsync(ResourceType type, CancellationToken cancellationToken)
    {
        try
        {
            var served = await AskVersionAsync(type.Group, type.Version, cancellationToken);
            return served.Types.Any(found => found.Type == type);
        }
        catch (ClusterException e) when (e.Kind == ClusterErrorKind.NotFound)
        {
            return false;
        }
    }

    private async Task<DiscoveredTypes?> TryReadAsync(bool isLast, CancellationToken cancellationToken)
    {
        var core = await AskAsync(ApiPath.Core, cancellationToken);
        var groups = await AskAsync(ApiPath.Groups, cancellationToken);
        return AggregatedDiscovery.IsAggregated(core) && AggregatedDiscovery.IsAggregated(groups)
            ? await OfAggregatedAsync(core, groups, cancellationToken)
            : await OfPlainAsync(
                [PlainDiscovery.ParseCore(core), .. PlainDiscovery.ParseGroups(groups)],
                isLast,
                cancellationToken
            );
    }

    private async Task<JsonObject> AskAsync(string path, CancellationToken cancellationToken)
    {
        var request = ApiRequest.Get("discover the API types", path);
        var accept = client.Capabilities.AggregatedDiscovery ? AggregatedDiscovery.Accept : request.Accept;
        return (await client.AnswerAsync(request with { Accept = accept }, cancellationToken)).ToJson();
    }

    private async Task<DiscoveredTypes> OfAggregatedAsync(
        JsonObject core,
        JsonObject groups,
        CancellationToken cancellationToken
    )
    {
        var (first, staleCore) = AggregatedDiscovery.Parse(core);
        var (others, stale) = AggregatedDiscovery.Parse(groups);
        var down = new List<string>();
        foreach (var name in staleCore.Concat(stale))
        {
            if (!await MayLackAsync(name, cancellationToken))
            {
                down.Add($"{name}: it is stale, its server does not answer");
            }
        }

        return down.Count == 0 ? new DiscoveredTypes([.. first, .. others]) : throw Down(down);
    }

    /// <summary>Null if a group disappeared after it was listed and this is not the last attempt.</summary>
    private async Task<DiscoveredTypes?> OfPlainAsync(
        IReadOnlyList<GroupVersions> groups,
        bool isLast,
        CancellationToken cancellationToken
    )
    {
        var questions = groups.SelectMany(group => group.Versions.Select(version => (group.Name, version)));
        var found = new ConcurrentDictionary<(string, string), DiscoveredVersion>();
        var down = new ConcurrentBag<ClusterException>();
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(
            questions,
            options,
            async (question, token) =>
            {
                try
                {
                    found[question] = await AskVersionAsync(question.Name, question.version, token);
                }
                catch (ClusterException e) when (e.Status is { Code: not (401 or 403) })
                {
                    if (!await MayLackAsync($"{question.Name}/{question.version}", token))
                    {
                        down.Add(e);
                    }
                }
            }
        );
        return down.IsEmpty ? new DiscoveredTypes([.. groups.Select(group => Assemble(group, found))])
            : !isLast && down.All(e => e.Kind == ClusterErrorKind.NotFound) ? null
            : throw Down([.. down.Select(e => e.Message).Order(StringComparer.Ordinal)]);
    }

    // An API that this server serves itself fails only briefly, and must not be treated as absent.
    private async Task<bool> MayLackAsync(string apiVersion, CancellationToken cancellationToken)
    {
        if (!mayLack)
        {
            return false;
        }

        var version = apiVersion[(apiVersion.IndexOf('/') + 1)..];
        var service = new ObjectName(ApiTypes.ApiServices, null, $"{version}.{ResourceType.GroupOf(apiVersion)}");
        if ((await client.FindAsync(service, cancellationToken))?["spec"]?["service"] is null)
        {
            return false;
        }

        _lacking[apiVersion] = true;
        return true;
    }

    private async Task<DiscoveredVersion> AskVersionAsync(
        string group,
        string version,
        CancellationToken cancellationToken
    )
    {
        var path = ApiPath.Of(group, version);
        var types = await client.GetJsonAsync($"read the types of {path[1..]}", path, cancellationToken);
        return PlainDiscovery.ParseTypes(group, version, types);
    }

    private static DiscoveredGroup Assemble(
        GroupVersions group,
        IReadOnlyDictionary<(string, string), DiscoveredVersion> found
    ) =>
        new(
            group.Name,
            group.Preferred,
            [
                .. group
                    .Versions.Select(version => found.GetValueOrDefault((group.Name, version)))
                    .OfType<DiscoveredVersion>(),
            ]
        );

    private ClusterException Down(IReadOnlyList<string> groups) =>
        new(
            ClusterErrorKind.Unavailable,
            $"API discovery at {ClusterErrorMap.Name(client.Server)} is incomplete; these groups are unavailable:\n  {string.Join("\n  ", groups)}",
            "fix the server behind each group (kubectl get apiservices), or delete its APIService if it is no longer used"
        );
}
